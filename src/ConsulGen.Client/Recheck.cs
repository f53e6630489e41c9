namespace ConsulGen.Client;

/// <summary>
/// Tells a lasting problem from a change that is under way, by asking again. It waits only while something looks wrong.
/// </summary>
internal sealed class Recheck(ClientContext context, int members)
{
    /// <summary>
    /// In seconds. A new agent syncs within 3 seconds. Consul adds 3 seconds each time that the number of members
    /// doubles beyond 128 (agent/ae/ae.go).
    /// </summary>
    private readonly int[] _pauses = members > 128 ? [1, 2, 4, 8, 16] : [1, 2, 4, 8];

    /// <summary>Returns the suspects that each further look finds too.</summary>
    /// <exception cref="ApiException">A look failed.</exception>
    public async Task<IReadOnlyList<T>> Confirm<T>(IEnumerable<T> suspects, Func<Task<IEnumerable<T>>> look)
    {
        var lasting = suspects.ToList();
        foreach (var seconds in _pauses.TakeWhile(_ => lasting.Count > 0))
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), context.Clock);
            lasting = [.. lasting.Intersect(await look())];
        }

        return lasting;
    }
}
