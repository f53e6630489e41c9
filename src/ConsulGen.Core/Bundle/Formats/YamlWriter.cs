namespace ConsulGen.Core;

/// <summary>Writes YAML that 1.1 and 1.2 parsers read alike, with all strings in double quotes.</summary>
public static class YamlWriter
{
    private const int Indent = 2;

    /// <param name="root">A map or a list.</param>
    public static StringBuilder Write(Value root, string? comment = null)
    {
        var text = new StringBuilder();
        Comments.WriteHeader(text, comment);
        if (!TryLine(text, root))
            Block(text, root, 0);
        return text;
    }

    /// <summary>
    /// A string in double quotes. It never uses JSON's surrogate pairs, which YAML parsers don't combine.
    /// </summary>
    public static string Quote(string value) => Literal.Quote(value, Escape);

    /// <summary>Writes a map or list. The first line starts at the current position.</summary>
    private static void Block(StringBuilder text, Value value, int indent)
    {
        if (value is MapValue map)
        {
            for (var i = 0; i < map.Entries.Length; i++)
            {
                if (i > 0)
                    text.Append(' ', indent);
                Entry(text, map.Entries[i], indent);
            }
        }
        else if (value is ListValue list)
        {
            for (var i = 0; i < list.Items.Length; i++)
            {
                if (i > 0)
                    text.Append(' ', indent);
                text.Append("- ");
                var inner = indent + Indent;
                if (!TryLine(text, list.Items[i]))
                    Block(text, list.Items[i], inner);
            }
        }
    }

    private static void Entry(StringBuilder text, Entry entry, int indent)
    {
        text.Append(IsBareKey(entry.Key) ? entry.Key : Quote(entry.Key)).Append(':');
        var end = text.Length;
        if (TryLine(text.Append(' '), entry.Value))
            return;
        text.Length = end;
        text.Line().Append(' ', indent + Indent);
        Block(text, entry.Value, indent + Indent);
    }

    /// <summary>Returns false without writing anything if the value needs several lines.</summary>
    private static bool TryLine(StringBuilder text, Value value)
    {
        if (value is MapValue map)
        {
            if (!map.IsEmpty)
                return false;
            text.Append("{}");
        }
        else if (value is ListValue list)
        {
            if (!InlineList.TryWrite(text, list, Scalar))
                return false;
        }
        else
        {
            Scalar(text, value);
        }

        text.Line();
        return true;
    }

    private static void Scalar(StringBuilder text, Value value)
    {
        if (value is ScalarValue { Kind: ScalarKind.String } scalar)
            Literal.Write(text, scalar.Text, Escape);
        else
            text.Append(FormatUnquoted(value));
    }

    private static string? Escape(char c) => c is '\ufffe' or '\uffff' ? Literal.Hex(c) : Literal.Escape(c);

    private static string FormatUnquoted(Value value) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.Integer } scalar => Numbers.Format(scalar),
            ScalarValue { Kind: ScalarKind.Float } scalar => Float(Numbers.Format(scalar)),
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text,
            ScalarValue { Kind: ScalarKind.Null } => "null",
            _ => throw new InvalidOperationException($"{value.GetType().Name} cannot be written as YAML"),
        };

    /// <summary>YAML 1.1 reads <c>1e3</c> as a string. It needs a decimal point and a sign in the exponent.</summary>
    private static string Float(string number)
    {
        var exponent = number.AsSpan().IndexOfAny('e', 'E');
        if (exponent < 0)
            return number;
        var mantissa = number[..exponent];
        var power = number[(exponent + 1)..];
        if (!mantissa.Contains('.', StringComparison.Ordinal))
            mantissa += ".0";
        return char.IsAsciiDigit(power[0]) ? $"{mantissa}e+{power}" : $"{mantissa}e{power}";
    }

    private static bool IsBareKey(string key)
    {
        if (key is "null" or "true" or "false" or "yes" or "no" or "on" or "off" or "y" or "n")
            return false;
        foreach (var c in key)
            if (!char.IsAsciiLetterLower(c) && !char.IsAsciiDigit(c) && c != '_')
                return false;
        return key.Length > 0 && !char.IsAsciiDigit(key[0]);
    }
}

/// <summary>
/// Writes a Compose file, which is YAML with variables. <c>$</c> in texts is doubled. Both docker compose and
/// docker-compose (1.27 and later) can read the file.
/// </summary>
internal static class ComposeWriter
{
    /// <summary>The start of a path in the home directory of the user who runs Compose.</summary>
    public static readonly string Home = ForbiddenCharacters.Mark.ToString();

    public static StringBuilder Write(MapValue document, string? comment = null) =>
        YamlWriter.Write(Escaped(document), comment);

    private static Value Escaped(Value value) =>
        value switch
        {
            MapValue map => map.Select(e => Escaped(e.Value)),
            ListValue list => new ListValue([.. list.Items.Select(Escaped)]),
            ScalarValue { Kind: ScalarKind.String } text => ScalarValue.From(
                text.Text.Replace("$", "$$", StringComparison.Ordinal)
                    .Replace(Home, "${HOME}", StringComparison.Ordinal)
            ),
            _ => value,
        };
}
