using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Reads JSON with positions. It accepts comments and trailing commas, which people copy from tutorials although Consul
/// rejects them.
/// </summary>
internal sealed partial class JsonParser(SourceText source, FindingBag findings, int maxValues)
{
    private static readonly JsonReaderOptions Options = new()
    {
        AllowTrailingCommas = true,
        MaxDepth = ReadLimits.Depth,
    };

    private readonly byte[] _bytes = Encoding.UTF8.GetBytes(BlankComments(source, findings));

    /// <summary>The start of the last token, in <see cref="_bytes"/> and in the text.</summary>
    private (int Byte, int Index) _at;

    private int _count;

    /// <exception cref="SyntaxException">The text is not a JSON object.</exception>
    public MapValue Document()
    {
        var reader = new Utf8JsonReader(_bytes, Options);
        try
        {
            reader.Read();
            var root = ReadValue(ref reader) as MapValue
                ?? throw new SyntaxException(0, 1, "Expected an object.", "Start the file with `{`.");
            // The reader throws if more text follows.
            reader.Read();
            return root;
        }
        // Use only the position of the exception, because its message can contain parts of a secret.
        catch (JsonException e)
        {
            var start = 0;
            for (var line = 0; line < e.LineNumber; line++)
                start = Array.IndexOf(_bytes, (byte)'\n', start) + 1;
            throw Unreadable(Encoding.UTF8.GetCharCount(_bytes, 0, start + (int)(e.BytePositionInLine ?? 0)));
        }
        catch (InvalidOperationException)
        {
            throw Unreadable(_at.Index);
        }
    }

    /// <summary>Counts the values up to the first mistake, without keeping them.</summary>
    public static int CountValues(string json)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json), Options);
        var count = 0;
        try
        {
            while (reader.Read())
                if (reader.TokenType
                    is not (JsonTokenType.PropertyName or JsonTokenType.EndArray or JsonTokenType.EndObject))
                    count++;
        }
        catch (JsonException)
        {
            // Document reports the mistake.
        }

        return count;
    }

    /// <summary>Replaces comments with spaces, so that positions stay the same.</summary>
    private static string BlankComments(SourceText source, FindingBag findings)
    {
        if (StringOrComment().Matches(source.Text).FirstOrDefault(m => m.ValueSpan[0] != '"') is not { } first)
            return source.Text;
        findings.Add(
            ConfigText.FormRule,
            ConfigText.SpanOf(source, first.Index, first.Length),
            "Consul rejects comments in JSON files.",
            "Remove the comments, or convert the file to HCL."
        );
        return StringOrComment().Replace(source.Text, m => m.ValueSpan[0] == '"' ? m.Value : new string(' ', m.Length));
    }

    [GeneratedRegex(@"""(?>[^""\\\n]+|\\.)*""?|(?:#|//).*|/\*(?s:.*?)(?:\*/|\z)")]
    private static partial Regex StringOrComment();

    private static SyntaxException Unreadable(int index) =>
        new(index, 1, "It can't be read from here on.", "Check the quotes, commas and brackets.");

    private Value ReadValue(ref Utf8JsonReader reader)
    {
        var origin = new Origin(SpanOfToken(ref reader));
        if (++_count > maxValues)
            throw new SyntaxException(_at.Index, 1, "It has too many values.", "Split it into several files.");
        if (reader.TokenType == JsonTokenType.StartObject)
            return ReadMap(ref reader, origin.Span);
        if (reader.TokenType == JsonTokenType.StartArray)
        {
            var items = ImmutableArray.CreateBuilder<Value>();
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                items.Add(ReadValue(ref reader));
            CheckTrailingComma(ref reader);
            return new ListValue(items.DrainToImmutable()) { Origin = origin };
        }

        var written = Encoding.UTF8.GetString(reader.ValueSpan);
        var (kind, text) = reader.TokenType switch
        {
            JsonTokenType.String => (ScalarKind.String, reader.GetString() ?? ""),
            JsonTokenType.True or JsonTokenType.False => (ScalarKind.Boolean, written),
            JsonTokenType.Null => (ScalarKind.Null, written),
            _ when !written.AsSpan().ContainsAny('.', 'e', 'E') => (ScalarKind.Integer, written),
            _ => Numbers.FromFloat(written) is { } number ? (number.Kind, number.Text) : (ScalarKind.Float, written),
        };
        return new ScalarValue(kind, text) { Origin = origin };
    }

    private MapValue ReadMap(ref Utf8JsonReader reader, SourceSpan span)
    {
        var map = new ObjectBuilder();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var keySpan = SpanOfToken(ref reader);
            var key = reader.GetString() ?? "";
            reader.Read();
            if (!map.Set(new Entry(key, keySpan, ReadValue(ref reader))))
                findings.Add(
                    ConfigText.FormRule,
                    keySpan,
                    $"The key `{key.Truncate()}` appears twice. Consul uses the last value.",
                    "Remove one of them."
                );
        }

        CheckTrailingComma(ref reader);
        return map.Build(span);
    }

    /// <param name="reader">At a closing bracket or brace.</param>
    private void CheckTrailingComma(ref Utf8JsonReader reader)
    {
        if (_bytes.AsSpan(0, (int)reader.TokenStartIndex).TrimEnd(" \t\r\n"u8).EndsWith(","u8))
            findings.Add(
                ConfigText.FormRule,
                SpanOfToken(ref reader),
                "Consul rejects a comma after the last item in JSON files.",
                "Remove the comma before this bracket."
            );
    }

    private SourceSpan SpanOfToken(ref Utf8JsonReader reader)
    {
        var start = (int)reader.TokenStartIndex;
        _at = (start, _at.Index + Encoding.UTF8.GetCharCount(_bytes, _at.Byte, start - _at.Byte));
        var quotes = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? 2 : 0;
        return ConfigText.SpanOf(source, _at.Index, Encoding.UTF8.GetCharCount(reader.ValueSpan) + quotes);
    }
}
