using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Writes an indented JSON document, with line feeds on every system.</summary>
internal static class JsonText
{
    /// <summary>In bytes. Larger documents are written in pieces.</summary>
    private const int ChunkSize = 1 << 16;

    public static void Write(TextWriter output, Action<Utf8JsonWriter> document)
    {
        using (var json = new Utf8JsonWriter(new TextStream(output), JsonWriter.Options))
            document(json);
        output.Write('\n');
    }

    public static void Write(TextWriter output, JsonNode document) => Write(output, json => document.WriteTo(json));

    public static JsonArray List(params IEnumerable<JsonNode> items) => new([.. items]);

    public static JsonArray List(IEnumerable<string> texts) => List(texts.Select(text => (JsonNode)text));

    /// <summary>Call it after each item of a long list, so that the whole document is never in memory.</summary>
    public static void WriteFinishedPiece(this Utf8JsonWriter json)
    {
        if (json.BytesPending >= ChunkSize)
            json.Flush();
    }

    /// <summary>Escapes bidirectional control characters, which .NET's writer doesn't.</summary>
    private static string Escaped(string json)
    {
        if (ForbiddenCharacters.IndexIn(json, allowLineFeed: true) < 0)
            return json;
        var escaped = new StringBuilder(json.Length);
        foreach (var rune in json.EnumerateRunes())
            if (rune.IsBmp && ForbiddenCharacters.IndexIn([(char)rune.Value], allowLineFeed: true) >= 0)
                escaped.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:X4}");
            else
                escaped.Append(rune);
        return escaped.ToString();
    }

    /// <summary>Passes whole values on: the writer flushes only between them.</summary>
    private sealed class TextStream(TextWriter output) : MemoryStream
    {
        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Write(ReadOnlySpan<byte> buffer) => output.Write(Escaped(Encoding.UTF8.GetString(buffer)));
    }
}
