using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A row of <c>tuning-keys.txt</c>: a key that can do no harm within its range.</summary>
/// <param name="Range">The harmless values, with durations in seconds. Null for all values.</param>
internal sealed record TuningKey(string Key, (double Min, double Max)? Range)
{
    public static IReadOnlyDictionary<string, TuningKey> All { get; } = ReadTable();

    /// <summary>The row of a key such as <c>agent.log_level</c>, or of its nearest parent. Null without one.</summary>
    public static TuningKey? Find(string key) =>
        new KeyPath(key).ListWithParents().Select(All.GetValueOrDefault).FirstOrDefault(row => row is not null);

    /// <summary>Parses a number, <c>infinity</c>, or a duration of Go, nginx or systemd. Otherwise null.</summary>
    public static double? ParseNumber(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number
            : GoDuration.Seconds(text.Replace("min", "m", StringComparison.Ordinal));

    /// <summary>Whether a new value is within the range.</summary>
    /// <param name="value">Null if the key is removed.</param>
    public bool IsHarmless(Value? value)
    {
        // Only supervisor knows what an expression such as %(ENV_X)s expands to, so `lint` can't check it.
        if (value?.Texts().Any(text => text.Contains("%(", StringComparison.Ordinal)) is true)
            return false;
        if (Range is not { } range || value is null)
            return true;
        var number = value is ScalarValue scalar ? ParseNumber(scalar.Text) : null;
        return number >= range.Min && number <= range.Max;
    }

    private static Dictionary<string, TuningKey> ReadTable()
    {
        var rows = new Dictionary<string, TuningKey>();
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
                var key = parent == "" ? parts[0] : $"{parent}.{parts[0]}";
                rows.Add(key, new TuningKey(key, parts.Length > 1 ? ParseRange(parts[1]) : null));
            }
        }

        return rows;
    }

    private static (double Min, double Max) ParseRange(string text)
    {
        var bounds = text.Split("..");
        return (ParseNumber(bounds[0])!.Value, ParseNumber(bounds[1]) ?? double.PositiveInfinity);
    }
}
