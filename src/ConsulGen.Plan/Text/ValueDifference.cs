using ConsulGen.Core.Formats;

namespace ConsulGen.Plan;

/// <summary>Shows the change of a long value as a diff of lines, so that no truncation hides it.</summary>
internal static class ValueDifference
{
    private const int MaxLines = 12;

    /// <summary>In characters. A longer list or map is split into its items.</summary>
    private const int MaxWidth = 100;

    /// <summary>Lines that start with <c>-</c> or <c>+</c>, without secrets. Empty for short values.</summary>
    public static List<string> Describe(Value? old, Value? next, ValueText text)
    {
        if (next is null || !(IsLong(next, text) || (old is not null && IsLong(old, text))))
            return [];
        var before = old is null ? "" : string.Join('\n', ListLines("", old, text));
        var after = string.Join('\n', ListLines("", next, text));
        if (before == after && !ValueComparison.AreEqual(old, next))
            return ["only a hidden value or white space changes"];
        return [.. FileDifference.Shorten(FileDifference.Compare(before, after), text, MaxLines)];
    }

    private static bool IsLong(Value value, ValueText text) =>
        value is ScalarValue scalar
            ? scalar.Text.AsSpan().TrimEnd().Contains('\n')
            : value.ListItems<Value>().Any(item => item is MapValue || text.Format(item).Length > MaxWidth);

    private static IEnumerable<string> ListLines(string label, Value value, ValueText text)
    {
        var line = label + text.Format(value);
        var mustSplit = label == "" || line.Length > MaxWidth;
        return value switch
        {
            ScalarValue when label == "" => text.SplitLines(value),
            ListValue list when mustSplit => list.Items.SelectMany(item => ListLines(label, item, text)),
            MapValue map when line.Length > MaxWidth =>
                from entry in map.Entries
                let name = map["name"] is { } own ? $"{text.Format(own)} " : ""
                from part in ListLines($"{label}{name}{entry.Key}: ", entry.Value, text)
                select part,
            _ => [line],
        };
    }
}
