namespace ConsulGen.Import;

/// <summary>Splits a command into words like a POSIX shell, with quotes and escapes, but without expansion.</summary>
internal static class ShellWords
{
    public static ImmutableArray<string> Split(string text)
    {
        var at = 0;
        return Split(text, ref at);
    }

    /// <summary>
    /// Reads one command. Afterwards, the position is after it: at an operator, a comment or the end of the line.
    /// </summary>
    public static ImmutableArray<string> Split(string text, ref int at)
    {
        var words = ImmutableArray.CreateBuilder<string>();
        while (true)
        {
            while (at < text.Length && (text[at] is ' ' or '\t' || IsContinued(text, at)))
                at += IsContinued(text, at) ? 2 : 1;
            if (at >= text.Length || text[at] is '\n' or '\r' or '#' or ';' or '&' or '|' or '<' or '>' or '(' or ')')
                return words.ToImmutable();
            words.Add(Word(text, ref at));
        }
    }

    /// <summary>
    /// The name in <c>${NAME}</c> or <c>$NAME</c>. Null for other words. Only accepts capitals, because a secret can
    /// start with a dollar too.
    /// </summary>
    public static string? VariableIn(string word)
    {
        if (!word.StartsWith('$'))
            return null;
        var hasBraces = word.StartsWith("${", StringComparison.Ordinal) && word.EndsWith('}');
        var name = hasBraces ? word[2..^1] : word[1..];
        if (name.Length is 0 or > 40 || char.IsAsciiDigit(name[0]))
            return null;
        var isName = name.All(c => char.IsAsciiLetterUpper(c) || c == '_' || (hasBraces && char.IsAsciiDigit(c)));
        return isName ? name : null;
    }

    /// <summary>Reads one word. Afterwards, the position is after it.</summary>
    public static string Word(string text, ref int at)
    {
        var word = new StringBuilder();
        var quote = '\0';
        for (; at < text.Length; at++)
        {
            var c = text[at];
            var substitution = quote == '\'' ? 0 : SubstitutionLength(text.AsSpan(at));
            if (quote == '\0' && c is '\'' or '"')
            {
                quote = c;
            }
            else if (c == quote)
            {
                quote = '\0';
            }
            else if (substitution > 0)
            {
                word.Append(text, at, substitution);
                at += substitution - 1;
            }
            else if (c == '\\' && quote != '\'' && at + 1 < text.Length)
            {
                at++;
                // Within double quotes, a backslash only escapes these characters.
                if (quote == '"' && text[at] is not ('"' or '\\' or '$' or '`' or '\n'))
                    word.Append('\\');
                if (text[at] != '\n')
                    word.Append(text[at]);
            }
            else if (quote == '\0' && c is ' ' or '\t' or '\n' or '\r' or ';' or '&' or '|' or '<' or '>' or '(' or ')')
            {
                break;
            }
            else
            {
                word.Append(c);
            }
        }

        return word.ToString();
    }

    /// <summary>The length of <c>$(…)</c> or <c>`…`</c> at the start of the text. 0 if there is none.</summary>
    private static int SubstitutionLength(ReadOnlySpan<char> text)
    {
        if (text.StartsWith('`'))
        {
            var end = text[1..].IndexOf('`');
            return end >= 0 ? end + 2 : 0;
        }

        if (!text.StartsWith("$("))
            return 0;
        var depth = 0;
        for (var i = 1; i < text.Length; i++)
            if (text[i] == '(')
                depth++;
            else if (text[i] == ')' && --depth == 0)
                return i + 1;
        return text.Length;
    }

    private static bool IsContinued(string text, int at) =>
        text[at] == '\\' && at + 1 < text.Length && text[at + 1] == '\n';
}
