namespace ConsulGen.Core.Formats;

/// <summary>
/// Users' texts in Markdown. GitHub only leaves code spans unformatted and without links or mentions.
/// </summary>
public static class Markdown
{
    public static string Code(string text)
    {
        // Markdown has no empty code spans.
        var code = text.Length == 0 ? " " : string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
        var longestRun = Regex.Matches(code, "`+").Select(run => run.Length).DefaultIfEmpty().Max();
        var fence = new string('`', longestRun + 1);

        // Markdown removes a space from both ends if both have one and there is other text. Padding makes up for that,
        // and keeps a backtick at an end apart from the fence.
        var losesBlanks = code[0] == ' ' && code[^1] == ' ' && code.AsSpan().ContainsAnyExcept(' ');
        var pad = losesBlanks || code[0] == '`' || code[^1] == '`' ? " " : "";
        return $"{fence}{pad}{code}{pad}{fence}";
    }

    /// <summary>
    /// Plain words stay text, with their code between backticks. A word that could become markup, a link or a mention
    /// becomes a code span. If the backticks aren't in clear pairs, the whole sentence does.
    /// </summary>
    public static string Sentence(string text)
    {
        // Such a backtick is part of a user's value, and would end the code span around it.
        var hasStrayBacktick = text.Count(c => c == '`') % 2 == 1 || Regex.IsMatch(text, @"``|\w`\w");
        var mayStartBlock = !Regex.IsMatch(text, "^([`A-Za-z]|[0-9]+ [a-z])");
        if (hasStrayBacktick || mayStartBlock || text.Any(char.IsControl))
            return Code(text);
        return Regex.Replace(text, "(`[^`]*`|[^ `])+", word => MarkWord(word.Value));
    }

    private static string MarkWord(string word)
    {
        var parts = word.Split('`');
        var outsideCode = parts.Where((_, index) => index % 2 == 0);
        if (word == "->" || outsideCode.All(IsPlain))
            return word;
        var text = string.Concat(parts);
        var start = text.Length - text.TrimStart('"').Length;
        var end = Math.Max(start, text.TrimEnd('.', ',', ':', ';', '"').Length);
        return text[..start] + Code(text[start..end]) + text[end..];
    }

    private static bool IsPlain(string word) =>
        word.All(c => char.IsAsciiLetterOrDigit(c) || ".,:;?'\"()[]+-%".Contains(c, StringComparison.Ordinal))
        && !word.Contains("](", StringComparison.Ordinal)
        && !word.Contains("www.", StringComparison.OrdinalIgnoreCase);

    /// <summary>A code span in a table cell, where a pipe must be escaped even in code.</summary>
    public static string TableCell(string text) => Code(text).Replace("|", "\\|", StringComparison.Ordinal);
}
