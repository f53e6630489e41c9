namespace ConsulGen.Core;

/// <summary>
/// Writes YAML that people continue to edit: without unnecessary quotes, and with short values on one line.
/// </summary>
public static partial class PlainYaml
{
    private const int Columns = 120;
    private const int Indent = 2;

    public static StringBuilder Write(MapValue root, string? comment = null)
    {
        var text = new StringBuilder();
        Comments.WriteHeader(text, comment);
        Map(text, root, 0);
        return text;
    }

    /// <param name="isItem">Whether the first key follows the dash of a list item.</param>
    private static void Map(StringBuilder text, MapValue map, int indent, bool isItem = false)
    {
        for (var i = 0; i < map.Entries.Length; i++)
        {
            var entry = map.Entries[i];
            if (i > 0 || !isItem)
                text.Append(' ', indent);
            WriteNestedValue(
                text.Append(Word(entry.Key)).Append(':'),
                entry.Value,
                indent,
                indent + Indent + entry.Key.Length
            );
        }
    }

    private static void List(StringBuilder text, ListValue list, int indent)
    {
        foreach (var item in list.Items)
            WriteNestedValue(text.Append(' ', indent).Append('-'), item, indent, indent + Indent, isItem: true);
    }

    /// <summary>Writes the value after a key or a dash, on the same line if possible.</summary>
    private static void WriteNestedValue(StringBuilder text, Value value, int indent, int column, bool isItem = false)
    {
        if (
            IsFlat(value, value is MapValue ? 0 : 1)
            && Line(value) is var line
            && (column + line.Length <= Columns || value is not (MapValue or ListValue))
        )
        {
            text.Append(' ').Line(line);
            return;
        }

        if (isItem && value is MapValue item)
        {
            Map(text.Append(' '), item, indent + Indent, isItem);
            return;
        }

        text.Line();
        if (value is MapValue map)
            Map(text, map, indent + Indent);
        else
            List(text, (ListValue)value, indent + Indent);
    }

    /// <summary>Whether it contains only scalars, and lists of scalars and simple mappings.</summary>
    private static bool IsFlat(Value value, int depth) =>
        value switch
        {
            MapValue map => map.IsEmpty
                || (
                    depth < 2
                    && map.Entries.All(e => e.Value is not MapValue { IsEmpty: false } && IsFlat(e.Value, depth + 1))
                ),
            ListValue list => depth < 3 && list.Items.All(i => i is not ListValue && IsFlat(i, depth)),
            _ => true,
        };

    private static string Line(Value value) =>
        value switch
        {
            MapValue { IsEmpty: true } => "{}",
            MapValue map => $"{{ {string.Join(", ", map.Entries.Select(e => $"{Word(e.Key)}: {Line(e.Value)}"))} }}",
            ListValue list => $"[{string.Join(", ", list.Items.Select(Line))}]",
            ScalarValue { Kind: ScalarKind.String } scalar => Word(scalar.Text),
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } scalar => Numbers.Format(scalar),
            ScalarValue scalar => scalar.Text,
            _ => throw new InvalidOperationException($"{value.GetType().Name} cannot be written as YAML"),
        };

    private static string Word(string text) =>
        PlainScalar().IsMatch(text) && !ReservedWord().IsMatch(text) ? text : YamlWriter.Quote(text);

    /// <summary>
    /// Texts that start with a letter or slash, durations, IPv4 addresses and releases, without a colon before a space.
    /// </summary>
    [GeneratedRegex(
        @"\A([A-Za-z/][A-Za-z0-9_./-]*|[0-9]+(ms|s|m|h)|[0-9]+(\.[0-9]+){2,3})\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex PlainScalar();

    /// <summary>Words that YAML 1.1 or 1.2 doesn't read as strings.</summary>
    [GeneratedRegex(
        @"\A(true|false|null|yes|no|on|off|y|n)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex ReservedWord();
}
