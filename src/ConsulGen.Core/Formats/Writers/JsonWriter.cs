using System.Buffers;
using System.Text.Encodings.Web;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Writes values as indented JSON, with short lists on one line.</summary>
public static partial class JsonWriter
{
    /// <summary>Indents, uses line feeds on every system, and leaves text outside of ASCII as it is.</summary>
    public static readonly JsonWriterOptions Options = new()
    {
        Indented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Writes a map as a JSON document, in the order of its entries.</summary>
    /// <exception cref="InvalidOperationException">It contains a secret.</exception>
    public static string Write(MapValue root)
    {
        var buffer = new ArrayBufferWriter<byte>(initialCapacity: 1024);
        using (var json = new Utf8JsonWriter(buffer, Options))
            Write(json, root);
        // The encoder has escaped ForbiddenCharacters.Mark. Restore it, because callers replace it later.
        var text = Encoding.UTF8.GetString(buffer.WrittenSpan);
        var hasMark = text.Contains(@"\uE123", StringComparison.Ordinal);
        return (hasMark ? EscapedMark().Replace(text, "$1" + ForbiddenCharacters.Mark) : text) + "\n";
    }

    /// <summary>A string with its quotes, which YAML and terminals read too.</summary>
    public static string Quote(string value) => Literal.Quote(value, Literal.Escape);

    private static void Write(Utf8JsonWriter json, Value value)
    {
        switch (value)
        {
            case MapValue map:
                json.WriteStartObject();
                foreach (var (key, _, item) in map.Entries)
                {
                    json.WritePropertyName(key);
                    var taken = (json.CurrentDepth * Options.IndentSize) + key.Length + "\"\": ,".Length;
                    if (item is ListValue items && InlineList.Format(items, Scalar, taken) is { } line)
                        json.WriteRawValue(line);
                    else
                        Write(json, item);
                }

                json.WriteEndObject();
                break;
            case ListValue list:
                json.WriteStartArray();
                foreach (var item in list.Items)
                    Write(json, item);
                json.WriteEndArray();
                break;
            case ScalarValue { Kind: ScalarKind.String } text:
                json.WriteStringValue(text.Text);
                break;
            case ScalarValue { Kind: ScalarKind.Boolean } flag:
                json.WriteBooleanValue(flag.Text == "true");
                break;
            default:
                // Keeps the digits of a number.
                JsonElement.Parse(Scalar(value)).WriteTo(json);
                break;
        }
    }

    private static string Scalar(Value value) =>
        value switch
        {
            ScalarValue { Kind: ScalarKind.String } scalar => Quote(scalar.Text),
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } scalar => Numbers.Format(scalar),
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text,
            ScalarValue { Kind: ScalarKind.Null } => "null",
            _ => throw new InvalidOperationException($"{value.GetType().Name} cannot be written as JSON"),
        };

    /// <summary>The escaped mark. An odd number of backslashes before it would make it literal text.</summary>
    [GeneratedRegex(@"(?<!\\)((?:\\\\)*)\\uE123")]
    private static partial Regex EscapedMark();
}
