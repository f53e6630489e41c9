namespace ConsulGen.Client;

/// <summary>
/// Tells a persistent problem from a change that is under way, by asking again while the problem remains.
/// </summary>
internal sealed class Recheck(TimeProvider clock, int members)
{
    /// <summary>
    /// In seconds. A new agent syncs within 3 seconds. Consul adds 3 seconds each time that the number of members
    /// doubles beyond 128 (agent/ae/ae.go).
    /// </summary>
    private readonly int[] _pauses = members > 128 ? [1, 2, 4, 8, 16] : [1, 2, 4, 8];

    /// <summary>Returns the problems that each further check finds too.</summary>
    /// <exception cref="ApiException">A check failed.</exception>
    public async Task<IReadOnlyList<T>> Confirm<T>(IEnumerable<T> problems, Func<Task<IEnumerable<T>>> findProblems)
    {
        var persistent = problems.ToList();
        foreach (var seconds in _pauses.TakeWhile(_ => persistent.Count > 0))
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), clock);
            persistent = [.. persistent.Intersect(await findProblems())];
        }

        return persistent;
    }
}
