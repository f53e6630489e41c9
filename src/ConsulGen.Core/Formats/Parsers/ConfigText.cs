using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Reads a Consul configuration file in HCL 1 or JSON, with positions. Reports a finding at the first syntax error.
/// </summary>
public static class ConfigText
{
    /// <summary>The rule for syntax errors.</summary>
    public const string SyntaxRule = "config-syntax";

    /// <summary>The rule for texts that can be read, but that Consul rejects or reads only in part.</summary>
    public const string FormRule = "config-form";

    /// <summary>
    /// Chooses the format by the file's extension, as Consul does. HCL 1 reads a text that starts with a brace as JSON
    /// without comments. This method accepts comments in both.
    /// </summary>
    /// <param name="reportsRepeats">Whether an attribute that HCL sets twice is a finding.</param>
    /// <returns>Null if the text can't be read.</returns>
    public static MapValue? Read(
        SourceText source,
        FindingBag findings,
        bool reportsRepeats = false,
        int maxJsonValues = ReadLimits.Values
    )
    {
        var isJson =
            source.Path.EndsWith(".json", StringComparison.OrdinalIgnoreCase)
            || source.Text.AsSpan().TrimStart().StartsWith('{');
        try
        {
            return isJson
                ? new JsonParser(source, findings, maxJsonValues).Document()
                : new HclParser(source, reportsRepeats).Document();
        }
        catch (SyntaxException e)
        {
            var pasted = DescribePasted(source, e.Start);
            findings.Add(
                SyntaxRule,
                SpanOf(source, e.Start, e.Length),
                $"The file is not valid {(isJson ? "JSON" : "HCL")}. {pasted ?? e.Message}",
                pasted is null ? e.Help : "Type it again in ASCII."
            );
            return null;
        }
    }

    /// <summary>Names the character at a syntax error in a sentence, if it only looks like ASCII.</summary>
    public static string? DescribePasted(SourceText source, int index) =>
        source.Text.ElementAtOrDefault(index) is var c && LookalikeCharacters.Contains(c)
            ? $"This is {LookalikeCharacters.Describe(c)}."
            : null;

    /// <summary>The position of a part of the text, up to the end of its first line.</summary>
    public static SourceSpan SpanOf(SourceText source, int start, int length)
    {
        var (line, column) = source.PositionOf(Math.Min(start, source.Text.Length));
        return new SourceSpan(
            source,
            line,
            column,
            Math.Clamp(length, 1, Math.Max(1, source.Line(line).Length - column + 1))
        );
    }
}

/// <summary>Collects the entries of a map in which keys can be repeated.</summary>
internal sealed class ObjectBuilder
{
    private readonly OrderedDictionary<string, Entry> _entries = [];
    private readonly Dictionary<string, ImmutableArray<Value>.Builder> _joined = [];

    /// <summary>For JSON: the last value wins, as in Go.</summary>
    /// <returns>False if it replaced a value.</returns>
    public bool Set(Entry entry)
    {
        if (_entries.TryAdd(entry.Key, entry))
            return true;
        _joined.Remove(entry.Key);
        _entries[entry.Key] = entry;
        return false;
    }

    /// <summary>For HCL: repeated maps become a list of maps, lists are joined, and the last scalar wins.</summary>
    /// <returns>False if it replaced a value.</returns>
    public bool Add(Entry entry)
    {
        if (entry.Value is ScalarValue || _entries.GetValueOrDefault(entry.Key) is not { Value: not ScalarValue } old)
            return Set(entry);

        if (!_joined.TryGetValue(entry.Key, out var items))
            _joined[entry.Key] = items = ImmutableArray.CreateBuilder<Value>();
        if (items.Count == 0)
            items.AddRange(ItemsOf(old.Value));
        items.AddRange(ItemsOf(entry.Value));
        return true;
    }

    public MapValue Build(SourceSpan span) =>
        MapValue.Sorted(
            _entries.Values.Select(e =>
                _joined.TryGetValue(e.Key, out var items)
                    ? e with { Value = new ListValue(items.ToImmutable()) { Origin = e.Value.Origin } }
                    : e
            ),
            new Origin(span)
        );

    private static ImmutableArray<Value> ItemsOf(Value value) => value is ListValue list ? list.Items : [value];
}

/// <summary>Limits that no real configuration reaches, against files that would use up memory.</summary>
internal static class ReadLimits
{
    /// <summary>The deepest nesting. A check of a sidecar, Consul's deepest key, has nine levels.</summary>
    public const int Depth = 100;

    /// <summary>Keys and items in one file.</summary>
    public const int Values = 500_000;
}

/// <summary>A syntax error. Readers catch it and report a finding.</summary>
/// <param name="start">The index in the text.</param>
/// <param name="length">The length of the wrong part.</param>
internal sealed class SyntaxException(int start, int length, string message, string help) : Exception(message)
{
    public int Start { get; } = start;

    public int Length { get; } = length;

    public string Help { get; } = help;
}
