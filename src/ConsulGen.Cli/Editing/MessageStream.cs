namespace ConsulGen.Cli;

/// <summary>Reads and writes JSON-RPC messages, each with a header that contains its length.</summary>
internal sealed class MessageStream(Stream input, Stream output)
{
    /// <summary>A text can be six times as long in JSON.</summary>
    private const int MaxBytes = 6 * Core.Limits.Bytes;

    /// <summary>Longer than any real header.</summary>
    private const int MaxHeader = 4096;

    private byte[] _buffer = new byte[64 * 1024];
    private int _start;
    private int _end;

    /// <summary>Whether a part of the next message has arrived.</summary>
    public bool HasMore => _end > _start;

    /// <summary>Null at the end, and if the header is invalid, because the next message can't be found then.</summary>
    public ReadOnlyMemory<byte>? Read()
    {
        int header;
        while ((header = _buffer.AsSpan(_start, _end - _start).IndexOf("\r\n\r\n"u8)) < 0)
            if (_end - _start > MaxHeader || !Fill(_end - _start + 1))
                return null;
        var length = LengthIn(Encoding.ASCII.GetString(_buffer, _start, header));
        _start += header + 4;
        if (length is < 0 or > MaxBytes || !Fill(length))
            return null;
        var message = _buffer.AsMemory(_start, length);
        _start += length;
        return message;
    }

    public void Write(JsonObject message)
    {
        message.Insert(0, "jsonrpc", "2.0");
        var body = Encoding.UTF8.GetBytes(message.ToJsonString());
        output.Write(Encoding.ASCII.GetBytes($"Content-Length: {body.Length}\r\n\r\n"));
        output.Write(body);
        output.Flush();
    }

    private static int LengthIn(string header)
    {
        const string name = "Content-Length:";
        var line = Array.Find(header.Split("\r\n"), l => l.StartsWith(name, StringComparison.OrdinalIgnoreCase))
            ?? name;
        return int.TryParse(
            line.AsSpan(name.Length),
            NumberStyles.AllowLeadingWhite,
            CultureInfo.InvariantCulture,
            out var length
        )
            ? length
            : -1;
    }

    /// <summary>
    /// Reads until this many bytes are available. Returns false at the end. Overwrites the previous message.
    /// </summary>
    private bool Fill(int count)
    {
        if (_buffer.Length - _start < count)
        {
            var next = _buffer.Length < count ? new byte[Math.Max(count, 64 * 1024)] : _buffer;
            _buffer.AsSpan(_start, _end - _start).CopyTo(next);
            (_buffer, _start, _end) = (next, 0, _end - _start);
        }

        while (_end - _start < count)
        {
            var read = input.Read(_buffer.AsSpan(_end));
            if (read == 0)
                return false;
            _end += read;
        }

        return true;
    }
}
