namespace ConsulGen.Core.Formats;

/// <summary>The user's values for a directive, in the format's own syntax.</summary>
internal static class OverrideValues
{
    /// <summary>The values of a directive. Empty for null, one value for a scalar, and several for a list.</summary>
    public static ImmutableArray<string> Read(Entry entry) =>
        entry.Value switch
        {
            ScalarValue { Kind: ScalarKind.Null } => [],
            ScalarValue scalar => [scalar.Spelling],
            ListValue list => [.. list.Items.Select(i => Item(i))],
            _ => throw NotTextError(),
        };

    /// <summary>Replaces all lines of a directive, at the position of the first one or at the end.</summary>
    public static void Replace(List<string> lines, string key, IEnumerable<string> replacements)
    {
        var at = lines.FindIndex(line => KeyOf(line) == key);
        lines.RemoveAll(line => KeyOf(line) == key);
        lines.InsertRange(at < 0 ? lines.Count : at, replacements);
    }

    public static string KeyOf(string line) => line.TrimStart().Split(' ', '\t', '=', ';')[0];

    private static string Item(Value item) =>
        item is ScalarValue { Kind: not ScalarKind.Null } scalar ? scalar.Spelling : throw NotTextError();

    private static FormatException NotTextError() => new("Write a text, a list of texts, or null.");
}
