namespace ConsulGen.Core;

/// <summary>
/// Builds a text file as UTF-8. Lines end with a line feed on every machine. Nothing can be added after <see
/// cref="ToUtf8"/> or <see cref="ToString"/>.
/// </summary>
public sealed class TextBuilder
{
    /// <summary>Most files fit into this size. Larger buffers aren't reused.</summary>
    private const int Kept = 8192;

    // Without reuse, 10,000 files would allocate as many buffers.
    [ThreadStatic]
    private static byte[]? _free;

    // Empty after the text is finished, so that adding text fails.
    private byte[] _bytes;
    private int _length;

    public TextBuilder()
    {
        _bytes = _free ?? new byte[Kept];
        _free = null;
    }

    /// <param name="length">The approximate length of a long text.</param>
    public TextBuilder(int length) => _bytes = new byte[Math.Max(length, Kept)];

    /// <summary>In bytes.</summary>
    public int Length => _length;

    /// <summary>Characters in the line so far.</summary>
    public int Column
    {
        get
        {
            var text = _bytes.AsSpan(0, _length);
            return Encoding.UTF8.GetCharCount(text[(text.LastIndexOf((byte)'\n') + 1)..]);
        }
    }

    public TextBuilder Append(string text)
    {
        int written;
        while (!Encoding.UTF8.TryGetBytes(text, _bytes.AsSpan(_length), out written))
            Grow(Encoding.UTF8.GetMaxByteCount(text.Length));
        _length += written;
        return this;
    }

    /// <param name="utf8">Text of another builder.</param>
    public TextBuilder Append(ReadOnlySpan<byte> utf8)
    {
        if (_bytes.Length - _length < utf8.Length)
            Grow(utf8.Length);
        utf8.CopyTo(_bytes.AsSpan(_length));
        _length += utf8.Length;
        return this;
    }

    public TextBuilder Append(char c)
    {
        if (!char.IsAscii(c))
            return Append(c.ToString());
        if (_length == _bytes.Length)
            Grow(1);
        _bytes[_length++] = (byte)c;
        return this;
    }

    public TextBuilder Append(char c, int count)
    {
        for (; count > 0; count--)
            Append(c);
        return this;
    }

    public TextBuilder Line(string text = "") => Append(text).Append('\n');

    /// <summary>Removes everything after this length.</summary>
    public void Truncate(int length) => _length = length;

    /// <summary>The finished text.</summary>
    public ReadOnlyMemory<byte> ToUtf8()
    {
        CheckOpen();
        var (done, length) = (_bytes, _length);
        (_bytes, _length) = ([], 0);
        if (done.Length > Kept)
            return done.AsMemory(0, length);
        _free = done;
        return done.AsSpan(0, length).ToArray();
    }

    /// <summary>The finished text.</summary>
    public override string ToString() => Encoding.UTF8.GetString(ToUtf8().Span);

    private void Grow(int more)
    {
        CheckOpen();
        Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + more));
    }

    private void CheckOpen()
    {
        if (_bytes.Length == 0)
            throw new InvalidOperationException("the builder is already finished");
    }
}
