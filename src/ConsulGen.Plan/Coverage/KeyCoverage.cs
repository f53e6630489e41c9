using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>The sections of <c>key-coverage.txt</c>.</summary>
internal enum Coverage
{
    NotChecked,
    Judged,
    Resolved,
}

/// <summary>A row of <c>key-coverage.txt</c>, which says whether the plan judges the changes of a key.</summary>
/// <param name="Range">The judged values, with durations in seconds. Null for all values.</param>
internal sealed record KeyCoverage(string Key, Coverage Coverage, (double Min, double Max)? Range)
{
    public static IReadOnlyDictionary<string, KeyCoverage> All { get; } = ReadTable();

    /// <summary>The row of a key such as <c>agent.ports.http</c>, or of its nearest parent. Null without one.</summary>
    public static KeyCoverage? Find(string key)
    {
        for (var end = key.Length; end > 0; end = key.LastIndexOf('.', end - 1))
            if (All.TryGetValue(key[..end], out var row))
                return row;
        return null;
    }

    /// <summary>Whether the plan can judge a new value. False for each key that the table lacks.</summary>
    /// <param name="value">Null if the key is removed.</param>
    public static bool IsJudged(string key, Value? value)
    {
        if (Find(key) is not { Coverage: not Coverage.NotChecked } row)
            return false;
        if (row.Range is not { } range || value is null)
            return true;
        var number = value is ScalarValue scalar ? ParseNumber(scalar.Text) : null;
        return number >= range.Min && number <= range.Max;
    }

    /// <summary>Parses a number, <c>infinity</c>, or a duration of Go, nginx or systemd.</summary>
    private static double? ParseNumber(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number
            : GoDuration.Seconds(text.Replace("min", "m", StringComparison.Ordinal));

    private static Dictionary<string, KeyCoverage> ReadTable()
    {
        var rows = new Dictionary<string, KeyCoverage>();
        var coverage = Coverage.NotChecked;
        var text = Resources.Text("key-coverage.txt", typeof(KeyCoverage).Assembly);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('#'))
                continue;
            if (line.StartsWith('['))
            {
                var name = line.Trim('[', ']').Replace(" ", "", StringComparison.Ordinal);
                coverage = Enum.Parse<Coverage>(name, ignoreCase: true);
                continue;
            }

            var words = line.Split(' ');
            var parent = words[0].TrimEnd(':');
            foreach (var word in words.Skip(1))
            {
                var parts = word.Split('=');
                var key = parent == "" ? parts[0] : $"{parent}.{parts[0]}";
                rows.Add(key, new KeyCoverage(key, coverage, parts.Length > 1 ? ParseRange(parts[1]) : null));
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
