using System.Buffers;

namespace ConsulGen.Core.Formats;

/// <summary>Checks for formats that consist of words and lines.</summary>
public static class PlainWord
{
    private static readonly SearchValues<char> Bare = SearchValues.Create(
        "+,-./0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"
    );

    private static readonly SearchValues<char> Controls = SearchValues.Create([
        .. Enumerable.Range(0, ' ').Select(c => (char)c),
        '\x7f',
    ]);

    /// <summary>Whether the word needs no quotes in any of the formats.</summary>
    public static bool IsBare(string word) => word.Length > 0 && !word.AsSpan().ContainsAnyExcept(Bare);

    /// <summary>
    /// Whether the text isn't empty and contains only ASCII letters, digits and the given characters.
    /// </summary>
    public static bool IsMadeOf(string text, string others)
    {
        foreach (var c in text)
            if (!char.IsAsciiLetterOrDigit(c) && !others.Contains(c, StringComparison.Ordinal))
                return false;
        return text.Length > 0;
    }

    /// <summary>A value for YAML, in quotes unless it is a simple word, number or path.</summary>
    public static string QuoteIfNeeded(string text) => IsMadeOf(text, "._/-") ? text : JsonWriter.Quote(text);

    /// <summary>
    /// Throws if the text contains an ASCII control character, because some programs treat these as line ends.
    /// </summary>
    public static string OneLine(string text)
    {
        var at = text.AsSpan().IndexOfAny(Controls);
        return at < 0 ? text : throw new FormatException($"Remove the control character (U+{(int)text[at]:X4}).");
    }
}
