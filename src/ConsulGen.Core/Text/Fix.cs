namespace ConsulGen.Core.Text;

/// <summary>Replaces a part of a file to fix a finding.</summary>
/// <param name="Span">Unlike other spans, it can continue on the following lines.</param>
public sealed record Fix(SourceSpan Span, string Text)
{
    /// <summary>The position after the replaced text.</summary>
    public (int Line, int Column) End =>
        Span.Source?.PositionOf(Span.Source.IndexOf(Span.Line, Span.Column) + Span.Length) ?? (1, 1);

    /// <summary>
    /// Replaces a word and keeps its quotes. Null if the line contains the word in another form, such as with escapes.
    /// </summary>
    public static Fix? Word(SourceSpan span, string word, string other)
    {
        if (span.Text == word)
            return new Fix(span, other);
        if (Quotes(span, word) is { } quote)
            return new Fix(span, quote + other + quote);
        return null;
    }

    /// <summary>Removes the quotes.</summary>
    public static Fix? Unquoted(SourceSpan span, string word) =>
        Quotes(span, word) is null ? null : new Fix(span, word);

    /// <summary>Adds quotes that change nothing in the text.</summary>
    public static Fix? Quoted(SourceSpan span, string word) =>
        span.Text == word && IsSimple(word) ? new Fix(span, $"\"{word}\"") : null;

    /// <summary>Turns a value into a list with one item.</summary>
    public static Fix? WrapInList(SourceSpan span, string word) =>
        IsSimple(word) && (span.Text == word || Quotes(span, word) is not null)
            ? new Fix(span, $"[{span.Text}]")
            : null;

    private static string? Quotes(SourceSpan span, string word) =>
        span.Text == $"\"{word}\"" || span.Text == $"'{word}'" ? span.Text[..1] : null;

    /// <summary>Whether the word means the same in brackets and quotes.</summary>
    private static bool IsSimple(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '/' or '-' or '+');
}
