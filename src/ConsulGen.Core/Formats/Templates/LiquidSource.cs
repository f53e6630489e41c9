namespace ConsulGen.Core.Formats;

/// <summary>Puts values into the text of a Liquid template, so that they stay data.</summary>
internal static partial class LiquidSource
{
    /// <summary>Whether Liquid would run a part of the text.</summary>
    public static bool HasTags(string text) =>
        text.Contains("{{", StringComparison.Ordinal) || text.Contains("{%", StringComparison.Ordinal);

    /// <summary>The template that a value stands for. An <c>!unsafe</c> one prints its own text.</summary>
    public static string Read(ScalarValue template) => template.IsUnsafe ? Escape(template.Text) : template.Text;

    /// <summary>The text that stands for a value between two parts of a template. Null if it would run.</summary>
    /// <param name="isVariable">False for a name that ConsulGen has checked, such as that of a host.</param>
    public static string? AsData(ScalarValue value, bool isVariable, string before, ReadOnlySpan<char> after)
    {
        var text = value.Spelling;
        if (value.Kind != ScalarKind.String || (!isVariable && PlainWord.IsBare(text)))
            return text;
        if (Markup().Matches(before).LastOrDefault() is { } last && last.Groups["open"].Success)
            return FitsInto(last, text) ? text : null;
        if (before.EndsWith('{') && text is ['{' or '%', ..])
            return null;
        if (!HasTags(text) && !(text.EndsWith('{') && after is ['{' or '%', ..]))
            return text;
        return value.IsUnsafe ? Escape(text) : null;
    }

    /// <summary>Whether a text is only data inside a tag, a string or a raw block that is still open.</summary>
    private static bool FitsInto(Match open, string text)
    {
        if (open.Groups["block"] is { Success: true } block)
            return !text.Contains("end" + block.Value, StringComparison.Ordinal);
        if (open.Groups["quote"] is { Success: true } quote)
            return !text.AsSpan().ContainsAny(quote.ValueSpan[0], '\\');
        if (open.Groups["comment"].Success)
            return !text.Contains("%}", StringComparison.Ordinal);
        return text.All(char.IsAsciiDigit);
    }

    private static string Escape(string text) => Opening().Replace(text, """{{ "{" | raw }}""");

    [GeneratedRegex(@"\{(?=[{%]|\z)")]
    private static partial Regex Opening();

    /// <summary>A raw or comment block, or a tag. The group <c>open</c> matches if the text ends inside it.</summary>
    [GeneratedRegex(
        """
        \{%-?\s*(?<block>raw|comment)\s*-?%\} .*? (?:\{%-?\s*end\k<block>\s*-?%\} | (?<open>\z))
        | \{%-?\s*(?<comment>\#) .*? (?:%\} | (?<open>\z))
        | \{[{%] (?>"[^"]*" | '[^']*' | (?![}%]\})[^"'])* (?:[}%]\} | (?:(?<quote>["']).*)?(?<open>\z))
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Markup();
}
