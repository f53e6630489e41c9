namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Writes a key every 100 ms to any server that accepts it, and records the time of each acknowledged write.
/// </summary>
internal sealed class KeyWriter
{
    public const string Path = "/v1/kv/written/";

    /// <summary>The time limit for the first write.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly NamespaceMachines _machines;

    /// <param name="puts">A command for each server. The number of the key is appended.</param>
    public KeyWriter(NamespaceMachines machines, IEnumerable<string> puts)
    {
        _machines = machines;
        File.WriteAllText(Notes, "");
        _machines.Do(
            $$"""
            (
                n=0
                while :; do
                    while IFS= read -r put; do
                        [[ $(eval "$put$n") == true ]] || continue
                        echo "$EPOCHREALTIME $n" >>{{Notes}}
                        break
                    done <<'PUTS'
            {{string.Join('\n', puts)}}
            PUTS
                    n=$((n + 1))
                    sleep 0.1
                done
            ) >/dev/null 2>&1 </dev/null &
            """
        );
        for (var end = DateTime.UtcNow + Patience; new FileInfo(Notes).Length == 0; Thread.Sleep(300))
            Assert.True(
                DateTime.UtcNow < end,
                "nobody takes a write\n" + _machines.Try("tail -n 8 \"$scratch\"/*/var/log/consul*.log").Said
            );
    }

    private string Notes => _machines["written"];

    /// <summary>The longest pause between two writes, in seconds.</summary>
    /// <param name="since">Ignores earlier writes.</param>
    public double Pause(DateTime since = default)
    {
        var start = (since - DateTime.UnixEpoch).TotalSeconds;
        var times = Written()
            .Select(w => w.Time)
            .Append((DateTime.UtcNow - DateTime.UnixEpoch).TotalSeconds)
            .Where(t => t > start)
            .ToList();
        return times.Skip(1).Zip(times, (later, earlier) => later - earlier).DefaultIfEmpty(0).Max();
    }

    /// <summary>Checks that all acknowledged writes still exist.</summary>
    /// <param name="keys">Requests <see cref="Path"/> with <c>?keys</c> from a server.</param>
    /// <returns>The number of writes.</returns>
    public int LostNone(Func<string> keys)
    {
        var numbers = Written().Select(w => w.Number).ToList();
        var kept = Regex.Matches(keys(), "written/([0-9]+)").Select(m => m.Groups[1].Value);
        Assert.Empty(numbers.Except(kept, StringComparer.Ordinal));
        return numbers.Count;
    }

    private IEnumerable<(double Time, string Number)> Written() =>
        from line in File.ReadAllLines(Notes)
        let words = line.Split(' ')
        where words.Length == 2
        select (double.Parse(words[0], CultureInfo.InvariantCulture), words[1]);
}
