namespace ConsulGen.Cli;

/// <summary>Reads streams whose length nobody knows.</summary>
internal static class StreamExtensions
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>Reads UTF-8, or what a byte order mark names. Bytes that aren't UTF-8 cause an exception.</summary>
    /// <remarks>The encoding has a mark of its own. Otherwise, the reader would switch to a lenient one.</remarks>
    public static StreamReader OpenText(this Stream stream) =>
        new(stream, new UTF8Encoding(true, throwOnInvalidBytes: true), detectEncodingFromByteOrderMarks: true);

    /// <summary>Reads to the end. Returns null as soon as the stream turns out to be longer than the limit.</summary>
    public static byte[]? ReadUpTo(this Stream stream, int maxBytes)
    {
        if (stream.CanSeek && stream.Length > maxBytes)
            return null;
        // Files in /proc have a length of zero.
        if (stream.CanSeek && stream.Length > 0)
        {
            var whole = new byte[stream.Length];
            var filled = stream.ReadAtLeast(whole, whole.Length, throwOnEndOfStream: false);
            return filled == whole.Length ? whole : whole[..filled];
        }

        // A growing array would need twice the limit before the refusal.
        var chunks = new List<byte[]>();
        var buffer = new byte[ChunkBytes];
        var length = 0;
        while (stream.Read(buffer) is > 0 and var count)
        {
            length += count;
            if (length > maxBytes)
                return null;
            chunks.Add(buffer[..count]);
        }

        var all = new MemoryStream(length);
        chunks.ForEach(chunk => all.Write(chunk));
        return all.GetBuffer();
    }

    /// <summary>Reads UTF-8 text up to a separator, which it skips.</summary>
    /// <exception cref="EndOfStreamException">The stream ends before the separator.</exception>
    public static string ReadField(this Stream stream, char separator)
    {
        var bytes = new List<byte>();
        for (var next = stream.ReadByte(); next != separator; next = stream.ReadByte())
            bytes.Add(next >= 0 ? (byte)next : throw new EndOfStreamException());
        return Encoding.UTF8.GetString([.. bytes]);
    }

    /// <summary>Returns each field of UTF-8 text that a null character ends, while the stream is read.</summary>
    public static IEnumerable<string> SplitAtNulls(this Stream stream)
    {
        const int BufferSize = 16 * 1024;
        using var reader = new StreamReader(stream, Encoding.UTF8, false, BufferSize, leaveOpen: true);
        var buffer = new char[BufferSize];
        var unfinished = "";
        while (reader.Read(buffer) is > 0 and var count)
        {
            var fields = string.Concat(unfinished, buffer.AsSpan(0, count)).Split('\0');
            unfinished = fields[^1];
            foreach (var field in fields[..^1])
                yield return field;
        }
    }
}
