using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// All output goes through this class. Names, keys and values come from other people, so it replaces control characters
/// that a terminal would execute, and texts that a CI runner would treat as commands (<c>::error</c>, <c>##[group]</c>,
/// <c>##vso[…]</c>).
/// </summary>
/// <remarks>A text for <see cref="WriteLine(string?)"/> is one line, even if it contains line feeds.</remarks>
internal sealed class SanitizingWriter(TextWriter inner) : TextWriter(inner.FormatProvider)
{
    /// <summary>Whether the line so far contains only spaces and at most one colon.</summary>
    private bool _isAtStart = true;
    private char _last;

    /// <summary>
    /// Whether the last characters are two number signs and letters. A bracket would complete a command.
    /// </summary>
    private bool _isAfterHashes;

    public override Encoding Encoding => inner.Encoding;

    /// <summary>Whether our own color codes are printed.</summary>
    public bool AllowsColor { get; set; }

    public override void Write(char value) => Write([value]);

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        if (buffer.IsEmpty)
            return;
        if (!_isAfterHashes && _last is not (':' or '#') && IsHarmless(buffer))
            Forward(buffer);
        else
            WriteFiltered(buffer);
    }

    public override void WriteLine() => Write("\n");

    public override void WriteLine(string? value)
    {
        Write(value is null || !value.Contains('\n', StringComparison.Ordinal) ? value : value.Replace('\n', '?'));
        Write("\n");
    }

    /// <summary>Prints an intended command for the CI runner.</summary>
    public void WriteCommand(string line) => Forward(SafeText.Sanitize(line) + '\n');

    public override void Flush() => inner.Flush();

    private bool IsHarmless(ReadOnlySpan<char> text) =>
        ForbiddenCharacters.IndexIn(text, allowLineFeed: true) < 0
        && text.IndexOf("##") < 0
        && !MayBeginWithColons(text);

    private bool MayBeginWithColons(ReadOnlySpan<char> text)
    {
        // The next text can add a colon to one at the end.
        if (text[^1] != ':' && text.IndexOf("::") < 0)
            return false;
        if (_isAtStart && text.TrimStart().StartsWith(':'))
            return true;
        foreach (var line in text.Split('\n'))
            if (line.Start.Value > 0 && text[line].TrimStart().StartsWith(':'))
                return true;
        return false;
    }

    private void Forward(ReadOnlySpan<char> text)
    {
        var line = text[(text.LastIndexOf('\n') + 1)..];
        _isAtStart = (_isAtStart || line.Length < text.Length) && (line.Trim() is "" or ":");
        _last = text[^1];
        inner.Write(text);
    }

    private void WriteFiltered(ReadOnlySpan<char> text)
    {
        var shown = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            var colorLength = AllowsColor ? MeasureColorCode(text[i..]) : 0;
            var characterLength = i + 1 < text.Length && char.IsSurrogatePair(text[i], text[i + 1]) ? 2 : 1;
            var length = colorLength > 0 ? colorLength : characterLength;
            var piece = text.Slice(i, length);
            var c = text[i];
            // The second colon at the start of a line, or the bracket after "##vso".
            var completesCommand = (c == ':' && _last == ':' && _isAtStart) || (c == '[' && _isAfterHashes);
            var isForbidden = colorLength == 0 && ForbiddenCharacters.IndexIn(piece, allowLineFeed: true) >= 0;
            shown.Append(completesCommand || isForbidden ? "?" : piece);
            _isAtStart = c == '\n' || (_isAtStart && (char.IsWhiteSpace(c) || (c == ':' && _last != ':')));
            _isAfterHashes = (c == '#' && _last == '#') || (_isAfterHashes && char.IsAsciiLetter(c));
            _last = c;
            i += length - 1;
        }

        inner.Write(shown.ToString());
    }

    /// <summary>The length of a color or bold code at the start of the text. 0 for other control sequences.</summary>
    private static int MeasureColorCode(ReadOnlySpan<char> text)
    {
        if (!text.StartsWith("\u001b["))
            return 0;
        var end = text.IndexOf('m');
        // A code is as short as ESC[0m, and as long as ESC[31;36m.
        if (end is <= 2 or >= 8)
            return 0;
        var numbers = text[2..end];
        foreach (var part in numbers.Split(';'))
            if (numbers[part] is not ("0" or "1" or "31" or "32" or "33" or "34" or "36"))
                return 0;
        return end + 1;
    }
}
