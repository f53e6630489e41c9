using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Turns the bytes of each input into text: UTF-8, or the encoding that a byte order mark names.</summary>
internal static class TextFile
{
    /// <inheritdoc cref="ToSource"/>
    public static string Decode(string path, byte[] bytes) => ToSource(path, bytes).Text;

    /// <param name="path">For messages.</param>
    /// <param name="location">Null if it is the path.</param>
    /// <exception cref="InputException">The bytes are no such text.</exception>
    public static SourceText ToSource(string path, byte[] bytes, string? location = null)
    {
        using var reader = new MemoryStream(bytes).OpenText();
        try
        {
            var text = reader.ReadToEnd();
            // UTF-16 without its mark is valid UTF-8, with a null character beside each letter.
            if (text is ['\0', ..] or [_, '\0', ..])
                throw new InputException($"{path} isn't UTF-8 text. Save the file as UTF-8.");
            var encoding = reader.CurrentEncoding;
            return new SourceText(path, text)
            {
                Location = location ?? path,
                MarkedEncoding = bytes.AsSpan().StartsWith(encoding.Preamble) ? encoding : null,
            };
        }
        catch (DecoderFallbackException)
        {
            var replaced = new SourceText(path, Encoding.UTF8.GetString(bytes));
            var (line, column) = replaced.PositionOf(replaced.Text.IndexOf('\ufffd', StringComparison.Ordinal));
            throw new InputException($"{path}:{line}:{column}: This byte isn't UTF-8. Save the file as UTF-8.");
        }
    }

    /// <summary>Reads a file that the user has chosen, wherever its links lead.</summary>
    /// <exception cref="InputException">It is too large, or no text.</exception>
    public static string Read(string path, int maxBytes = Limits.Bytes)
    {
        using var stream = File.OpenRead(path);
        var bytes = stream.ReadUpTo(maxBytes);
        return Decode(path, bytes ?? throw new InputException($"{path} is larger than {maxBytes >> 20} MB."));
    }
}
