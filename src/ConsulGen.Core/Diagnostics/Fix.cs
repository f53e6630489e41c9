namespace ConsulGen.Core;

/// <summary>Replaces a part of one line to fix a finding.</summary>
public sealed record Fix(SourceSpan Span, string Text)
{
    /// <summary>
    /// Replaces a word and keeps its quotes. Null if the line contains the word in another form, such as with escapes.
    /// </summary>
    public static Fix? Word(SourceSpan span, string word, string other) =>
        span.Text == word ? new Fix(span, other)
        : Quotes(span, word) is { } quote ? new Fix(span, quote + other + quote)
        : null;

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
        span.Text is ['"' or '\'', ..] text && text[0] == text[^1] && text.Length > 1 && text[1..^1] == word
            ? text[..1]
            : null;

    /// <summary>Whether the word means the same in brackets and quotes.</summary>
    private static bool IsSimple(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '/' or '-' or '+');
}

/// <summary>Applies fixes to a file.</summary>
public static class Fixes
{
    /// <summary>
    /// Returns the changed text and the number of fixes for this file. If fixes overlap, only the first is applied.
    /// </summary>
    public static (SourceText Source, int Count) Apply(SourceText source, IEnumerable<Finding> findings)
    {
        var fixes = InOrder(source, findings.Select(f => f.Fix).OfType<Fix>());
        return (Apply(source, fixes), fixes.Count);
    }

    /// <inheritdoc cref="Apply(SourceText, IEnumerable{Finding})"/>
    public static SourceText Apply(SourceText source, IEnumerable<Fix> fixes) => Apply(source, InOrder(source, fixes));

    private static SourceText Apply(SourceText source, List<Fix> fixes)
    {
        if (fixes.Count == 0)
            return source;
        var text = new StringBuilder(source.Text.Length);
        var done = 0;
        foreach (var fix in fixes)
        {
            var start = Start(source, fix);
            text.Append(source.Text, done, start - done).Append(fix.Text);
            done = start + fix.Span.Length;
        }

        return new SourceText(source.Path, text.Append(source.Text, done, source.Text.Length - done).ToString());
    }

    private static List<Fix> InOrder(SourceText source, IEnumerable<Fix> fixes)
    {
        var taken = new List<Fix>();
        var done = 0;
        foreach (
            var fix in fixes
                .Where(f => ReferenceEquals(f.Span.Source, source))
                .Distinct()
                .OrderBy(f => f.Span, Comparer<SourceSpan>.Create(SourceSpan.Compare))
        )
        {
            if (Start(source, fix) < done)
                continue;
            taken.Add(fix);
            done = Start(source, fix) + fix.Span.Length;
        }

        return taken;
    }

    private static int Start(SourceText source, Fix fix) => source.IndexOf(fix.Span.Line, fix.Span.Column);
}
