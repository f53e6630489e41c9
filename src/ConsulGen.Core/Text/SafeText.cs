namespace ConsulGen.Core.Text;

/// <summary>Removes characters from users' texts that could control a terminal or break a line.</summary>
public static class SafeText
{
    /// <summary>
    /// Replaces control characters with question marks and tabs with spaces. The length stays the same.
    /// </summary>
    public static string Sanitize(string text)
    {
        if (ForbiddenCharacters.IndexIn(text, allowLineFeed: false) < 0)
            return text;
        var shown = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            var length = char.IsSurrogatePair(text, i) ? 2 : 1;
            var piece = text.AsSpan(i, length);
            if (ForbiddenCharacters.IndexIn(piece, allowLineFeed: false) < 0)
                shown.Append(piece);
            else
                shown.Append(text[i] == '\t' ? ' ' : '?');
            i += length - 1;
        }

        return shown.ToString();
    }
}

/// <summary>
/// Characters that are never needed, and that some programs treat as line ends or that hide text: control characters,
/// line and paragraph separators, byte order marks, bidirectional controls, lone surrogates, and <see cref="Mark"/>.
/// </summary>
public static class ForbiddenCharacters
{
    /// <summary>
    /// A private-use character, which HCL 1 uses internally. Inventories can't contain it, so it marks places that are
    /// replaced later and that no value can imitate: secrets in <c>secrets.json</c>, and the description of a unit.
    /// </summary>
    public const char Mark = '\ue123';

    /// <summary>Index of the first forbidden character, or -1.</summary>
    public static int IndexIn(ReadOnlySpan<char> text, bool allowLineFeed, bool allowCarriageReturn = false)
    {
        for (var i = 0; i < text.Length; i++)
        {
            // Nearly all text is printable ASCII, which this skips many characters at a time.
            var printable = text[i..].IndexOfAnyExceptInRange(' ', '~');
            if (printable < 0)
                return -1;
            i += printable;
            var c = text[i];
            if (c == '\r' && allowCarriageReturn)
                continue;
            if (c is '\n' or '\t')
            {
                if (allowLineFeed)
                    continue;
                return i;
            }

            if (char.IsHighSurrogate(c) && i + 1 < text.Length && char.IsLowSurrogate(text[i + 1]))
            {
                i++;
                continue;
            }

            if (IsForbidden(c))
                return i;
        }

        return -1;
    }

    /// <summary>The character's code point, such as <c>U+000D</c>.</summary>
    public static string Name(char c) => string.Create(CultureInfo.InvariantCulture, $"U+{(int)c:X4}");

    private static bool IsForbidden(char c) =>
        char.IsControl(c)
        || c is '\u2028' or '\u2029' // Line and paragraph separators.
        || c is '\ufeff' or Mark or '\ufffe' or '\uffff' // The byte order mark, and noncharacters.
        || ChangesDirection(c)
        || char.IsSurrogate(c);

    /// <summary>The marks for right-to-left text, which can make a line look like another.</summary>
    private static bool ChangesDirection(char c) =>
        c is (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069') or '\u200e' or '\u200f' or '\u061c';
}
