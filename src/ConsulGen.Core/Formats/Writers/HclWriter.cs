using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Writes HCL 1 that Consul 1.1 and later read exactly like JSON. It uses only attributes (<c>ports = { … }</c>),
/// because repeated blocks crash old agents. <c>HclLimits</c> finds values that need JSON.
/// </summary>
internal static class HclWriter
{
    private const int Indent = 2;

    public static string Write(MapValue root, string? comment = null)
    {
        var text = new StringBuilder(capacity: 768);
        Comments.WriteHeader(text, comment);
        Attributes(text, root, 0);
        return text.ToString();
    }

    /// <summary>
    /// Escapes dollars, because <c>${</c> starts an interpolation, and private-use characters, because HCL 1 uses one
    /// internally.
    /// </summary>
    public static string Quote(string value) => Literal.Quote(value, Escape);

    private static void Attributes(StringBuilder text, MapValue map, int indent)
    {
        foreach (var entry in map.Entries)
        {
            text.Append(' ', indent).Append(IsIdentifier(entry.Key) ? entry.Key : Quote(entry.Key)).Append(" = ");
            Any(text, entry.Value, indent);
            text.Line();
        }
    }

    private static void Map(StringBuilder text, MapValue map, int indent)
    {
        if (map.IsEmpty)
        {
            text.Append("{}");
            return;
        }

        text.Line("{");
        Attributes(text, map, indent + Indent);
        text.Append(' ', indent).Append('}');
    }

    private static void List(StringBuilder text, ListValue list, int indent)
    {
        if (InlineList.Format(list, Scalar, text.Column()) is { } line)
        {
            text.Append(line);
            return;
        }

        text.Line("[");
        var inner = indent + Indent;
        foreach (var item in list.Items)
        {
            text.Append(' ', inner);
            Any(text, item, inner);
            text.Line(",");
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
            text.Append(Scalar(value));
    }

    private static string Scalar(Value value) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.String } scalar => Quote(scalar.Text),
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } scalar => Numbers.Format(scalar),
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text,
            ScalarValue => throw new InvalidOperationException("HCL 1 has no null"),
            _ => throw new InvalidOperationException($"{value.GetType().Name} cannot be written as HCL"),
        };

    private static string? Escape(char c) =>
        c is '$' or >= '\ue000' and <= '\uf8ff' ? Literal.Hex(c) : Literal.Escape(c);

    // HCL 1 always reads true and false as values.
    private static bool IsIdentifier(string key) =>
        key is not ("true" or "false")
        && PlainWord.IsMadeOf(key, "_-")
        && (char.IsAsciiLetter(key[0]) || key[0] == '_');
}
