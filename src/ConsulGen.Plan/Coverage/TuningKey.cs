using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// A key that can do no harm within its range. Consul's keys have the column <c>harmless</c> in <c>agent-keys.json</c>,
/// and <c>tuning-keys.txt</c> lists the other keys.
/// </summary>
/// <param name="Range">The harmless values, with durations in seconds. Null for all values.</param>
internal sealed record TuningKey(string Key, (double Min, double Max)? Range)
{
    /// <summary>The default of a limit that someone can have raised for a reason. Null for other keys.</summary>
    public double? Default { get; private init; }

    private bool IsDuration { get; init; }

    public static IReadOnlyDictionary<string, TuningKey> All { get; } =
        ReadAgentKeys().Concat(ReadOtherKeys()).ToDictionary(row => row.Key);

    /// <summary>The row of a key such as <c>agent.log_level</c>, or of its nearest parent. Null without one.</summary>
    public static TuningKey? Find(string key) =>
        new KeyPath(key).ListWithParents().Select(All.GetValueOrDefault).FirstOrDefault(row => row is not null);

    /// <summary>Parses a number, <c>infinity</c>, or a duration of Go, nginx or systemd. Otherwise null.</summary>
    public static double? ParseNumber(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number
            : GoDuration.Seconds(text.Replace("min", "m", StringComparison.Ordinal));

    /// <summary>Whether the new value is within the range, and lowers no limit by much.</summary>
    public bool IsHarmless(Difference difference)
    {
        var value = difference.New;
        // Only supervisor knows what an expression such as %(ENV_X)s expands to, so `lint` can't check it.
        if (value?.Texts().Any(text => text.Contains("%(", StringComparison.Ordinal)) is true)
            return false;
        if (DescribeLowering(difference) is not null)
            return false;
        // Each default is within its range.
        if (Range is not { } range || value is null)
            return true;
        var number = ReadNumber(value);
        return number >= range.Min && number <= range.Max;
    }

    /// <summary>A sentence if a limit was above its default, and falls to less than half. Otherwise null.</summary>
    public string? DescribeLowering(Difference difference)
    {
        var old = ReadNumber(difference.Old);
        var next = difference.New is null ? Default : ReadNumber(difference.New);
        if (!(old > Default && next < old / 2))
            return null;
        var unit = char.IsAsciiLetter($"{difference.Old}"[^1]) && double.IsFinite(old.Value) ? "s" : "";
        var target = difference.New?.ToString() ?? FormattableString.Invariant($"its default, {Default}{unit}");
        return $"`{difference.KeyPath.Name}` falls from {difference.Old} to {target}.";
    }

    /// <summary>Such as "from 1 to 600", with durations in seconds. Null if all values are harmless.</summary>
    public string? DescribeRange()
    {
        if (Range is not var (min, max))
            return null;
        var unit = IsDuration ? "s" : "";
        return double.IsFinite(max)
            ? FormattableString.Invariant($"from {min}{unit} to {max}{unit}")
            : FormattableString.Invariant($"of at least {min}{unit}");
    }

    private static double? ReadNumber(Value? value) => value is ScalarValue scalar ? ParseNumber(scalar.Text) : null;

    /// <summary>A check can belong to an agent or to a service.</summary>
    private static IEnumerable<TuningKey> ReadAgentKeys() =>
        from key in AgentKeys.Instance.With("harmless")
        from path in key.Path.Split('.', 2) switch
        {
            ["check", _] => [$"agent.{key.Path}", $"services.{key.Path}"],
            ["service", var below] => [$"services.{below}"],
            _ => new[] { $"agent.{key.Path}" },
        }
        let isDuration = key.Type.Contains("duration", StringComparison.Ordinal)
        select Parse(path, key.HarmlessRange!) with { IsDuration = isDuration };

    private static IEnumerable<TuningKey> ReadOtherKeys()
    {
        var text = Resources.Text("tuning-keys.txt", typeof(TuningKey).Assembly);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('#'))
                continue;
            var words = line.Split(' ');
            var parent = words[0].TrimEnd(':');
            foreach (var word in words.Skip(1))
            {
                var parts = word.Split('=');
                yield return Parse(parent == "" ? parts[0] : $"{parent}.{parts[0]}", parts.Length > 1 ? parts[1] : "");
            }
        }
    }

    /// <param name="range"><c>MIN..MAX</c> or <c>MIN..MAX@DEFAULT</c>. Empty for all values.</param>
    private static TuningKey Parse(string key, string range)
    {
        if (range == "")
            return new TuningKey(key, null);
        var parts = range.Split(["..", "@"], StringSplitOptions.None);
        return new TuningKey(key, (ParseNumber(parts[0])!.Value, ParseNumber(parts[1]) ?? double.PositiveInfinity))
        {
            Default = parts.Length > 2 ? ParseNumber(parts[2]) : null,
        };
    }
}
