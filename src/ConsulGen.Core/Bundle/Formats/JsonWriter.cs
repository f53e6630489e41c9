namespace ConsulGen.Core;

/// <summary>Writes JSON without byte order mark. Non-ASCII characters aren't escaped.</summary>
public static class JsonWriter
{
    private const int Indent = 2;

    public static StringBuilder Write(MapValue root)
    {
        var text = new StringBuilder();
        Map(text, root, 0);
        return text.Line();
    }

    /// <summary>A string with its quotes.</summary>
    public static string Quote(string value) => Literal.Quote(value, Literal.Escape);

    private static void Map(StringBuilder text, MapValue map, int indent)
    {
        if (map.IsEmpty)
        {
            text.Append("{}");
            return;
        }

        text.Line("{");
        var inner = indent + Indent;
        for (var i = 0; i < map.Entries.Length; i++)
        {
            Literal.Write(text.Append(' ', inner), map.Entries[i].Key, Literal.Escape);
            text.Append(": ");
            Any(text, map.Entries[i].Value, inner);
            text.Line(i < map.Entries.Length - 1 ? "," : "");
        }

        text.Append(' ', indent).Append('}');
    }

    private static void List(StringBuilder text, ListValue list, int indent)
    {
        // Leaves room for a comma.
        if (InlineList.TryWrite(text, list, Scalar, behind: 1))
            return;
        text.Line("[");
        var inner = indent + Indent;
        for (var i = 0; i < list.Items.Length; i++)
        {
            text.Append(' ', inner);
            Any(text, list.Items[i], inner);
            text.Line(i < list.Items.Length - 1 ? "," : "");
        }

        text.Append(' ', indent).Append(']');
    }

    private static void Any(StringBuilder text, Value value, int indent)
    {
        if (value is MapValue map)
            Map(text, map, indent);
        else if (value is ListValue list)
            List(text, list, indent);
        else
            Scalar(text, value);
    }

    private static void Scalar(StringBuilder text, Value value)
    {
        if (value is ScalarValue { Kind: ScalarKind.String } scalar)
            Literal.Write(text, scalar.Text, Literal.Escape);
        else
            text.Append(FormatUnquoted(value));
    }

    private static string FormatUnquoted(Value value) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } scalar => Numbers.Format(scalar),
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text,
            ScalarValue { Kind: ScalarKind.Null } => "null",
            _ => throw new InvalidOperationException($"{value.GetType().Name} cannot be written as JSON"),
        };
}
