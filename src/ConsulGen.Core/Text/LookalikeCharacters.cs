using System.Buffers;

namespace ConsulGen.Core.Text;

/// <summary>What blogs, word processors and input methods put in the place of ASCII punctuation and spaces.</summary>
public static class LookalikeCharacters
{
    private const string Spaces =
        "\u00a0\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u202f\u205f\u3000";

    private const string WithoutWidth = "\u00ad\u200b\u200c\u200d\u2060";

    /// <summary>Each with the ASCII character at the same index of <see cref="AsciiPunctuation"/>.</summary>
    private const string Punctuation = "“”„＂‘’＇，、：＃＝［］【】｛｝–—−－";

    private const string AsciiPunctuation = "\"\"\"\"''',,:#=[][]{}----";

    private static readonly SearchValues<char> All = SearchValues.Create(Spaces + WithoutWidth + Punctuation);

    public static bool AreIn(ReadOnlySpan<char> text) => text.ContainsAny(All);

    public static bool Contains(char c) => All.Contains(c);

    public static bool IsSpace(char c) => c > 127 && (Spaces.Contains(c, StringComparison.Ordinal) || HasNoWidth(c));

    public static bool HasNoWidth(char c) => c > 127 && WithoutWidth.Contains(c, StringComparison.Ordinal);

    /// <summary>The ASCII character that a punctuation mark looks like. Any other character stays.</summary>
    public static char ToAscii(char c) =>
        c > 127 && Punctuation.IndexOf(c, StringComparison.Ordinal) is >= 0 and var at ? AsciiPunctuation[at] : c;

    /// <summary>Such as <c>a non-breaking space (U+00A0)</c>.</summary>
    public static string Describe(char c)
    {
        var name = c switch
        {
            '\u00a0' or '\u2007' or '\u202f' => "a non-breaking space",
            '\u3000' => "a full-width space",
            '“' or '”' or '„' or '‘' or '’' => $"the typographic quote {c}",
            '–' or '—' or '−' => $"the dash {c}",
            _ when Punctuation.Contains(c, StringComparison.Ordinal) => $"the full-width {c}",
            _ => char.IsWhiteSpace(c) ? "an unusual space" : "an invisible character",
        };
        return $"{name} ({ForbiddenCharacters.Name(c)})";
    }
}
