using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// Finds syntax errors in address templates: Go's text/template with the functions of go-sockaddr. The result of a
/// template depends on the host.
/// </summary>
internal static partial class GoTemplate
{
    /// <summary>
    /// Functions of go-sockaddr (template/template.go in Consul 1.10; half of them were tried with 1.1.0 and 1.10.11).
    /// </summary>
    private static readonly ImmutableSortedSet<string> Functions = Words(
        "GetAllInterfaces GetDefaultInterfaces GetInterfaceIP GetInterfaceIPs GetPrivateIP GetPrivateIPs "
            + "GetPrivateInterfaces GetPublicIP GetPublicIPs GetPublicInterfaces attr exclude include join limit math "
            + "offset sort unique"
    );

    private static readonly ImmutableSortedSet<string> Selectors = Words(
        "address flag flags name network port rfc rfcs size type"
    );

    /// <summary>Functions, keywords and constants of text/template itself.</summary>
    private static readonly ImmutableSortedSet<string> BuiltIns = Words(
        "and block break call continue define else end eq false ge gt html if index js le len lt ne nil not or print "
            + "printf println range slice template true urlquery with"
    );

    /// <summary>
    /// The first syntax error, as the end of a sentence that begins with "the template", and the fix; null if there is
    /// none.
    /// </summary>
    public static (string Problem, string Help)? Problem(string text)
    {
        var open = text.IndexOf("{{", StringComparison.Ordinal);
        if (open < 0)
            return null;
        while (open >= 0)
        {
            if (FindActionProblem(text, open + "{{".Length, out var end) is { } problem)
                return problem;
            open = text.IndexOf("{{", end, StringComparison.Ordinal);
        }

        return FindPipelineProblem(text);
    }

    /// <summary>Whether the template returns all matching addresses, not only the first one.</summary>
    public static bool ReturnsList(string text) =>
        text.Contains("{{", StringComparison.Ordinal) && AddressList().IsMatch(text);

    /// <remarks>go-sockaddr 1.0.2: <c>IncludeIfs</c>, <c>ExcludeIfs</c> and <c>IfAttr</c>. Tried with 1.21.4.</remarks>
    private static (string Problem, string Help)? FindPipelineProblem(string text)
    {
        foreach (var selector in Selector().Matches(text).Select(m => m.Groups["name"].Value))
            if (!Selectors.Contains(selector.ToLowerInvariant()))
                return (
                    $"selects addresses by `{selector.Truncate()}`, which isn't supported",
                    $"Use one of {string.Join(", ", Selectors)}."
                );
        return InterfaceList().IsMatch(text) ? ("returns no IP address", "End it with `| attr \"address\"`.") : null;
    }

    [GeneratedRegex("""\|\s*(?:include|exclude)\s+["`](?<name>[^"`]*)["`]""")]
    private static partial Regex Selector();

    /// <summary>A pipeline that ends with interfaces, or with an attribute that isn't their address.</summary>
    [GeneratedRegex(
        """{{-?\s*Get\w+Interfaces(?:\s*\|\s*(?:include|exclude|sort|limit|offset|unique)"""
            + """(?:\s+(?:"[^"\\]*"|`[^`]*`|\d+))+)*(?:\s*\|\s*attr\s+["`](?:name|ip|addr)["`])?\s*-?}}"""
    )]
    private static partial Regex InterfaceList();

    [GeneratedRegex("""{{-?\s*Get(?:Private|Public|Interface)IPs(?:\s+(?:"[^"]*"|`[^`]*`))?\s*-?}}""")]
    private static partial Regex AddressList();

    /// <summary>Checks the text between one <c>{{</c> and its <c>}}</c>, which Go calls an action.</summary>
    /// <param name="end">The index after the action's <c>}}</c>.</param>
    private static (string Problem, string Help)? FindActionProblem(string text, int start, out int end)
    {
        end = text.Length;
        var isEmpty = true;
        for (var at = start; at < text.Length;)
        {
            if (Starts(text, at, "}}"))
            {
                end = at + 2;
                return isEmpty ? ("is empty", "Add a function, such as `GetPrivateIP`.") : null;
            }

            var letter = text[at];
            if (Starts(text, at, "/*"))
            {
                isEmpty = false;
                // A comment must fill its action. Only the trim markers `- ` and ` -` can be around it.
                var isFirst = at == start || (at == start + 2 && text[start] == '-');
                at = IndexAfter(text, at + 2, "*/");
                var isLast = at >= 0 && (Starts(text, at, "}}") || Starts(text, at, " -}}"));
                if (!isFirst || !isLast)
                    return ("contains a malformed comment", "Write it as `{{/* … */}}`, or remove it.");
            }
            else if (letter is '"' or '\'' or '`')
            {
                isEmpty = false;
                var opened = at;
                at = SkipQuoted(text, at);
                if (at < 0)
                    return (
                        letter == '`' ? "has no closing backtick" : "has no closing quote",
                        letter == '`' ? "Add the closing backtick." : $"Add the closing quote ({letter})."
                    );
                // In Go, single quotes are for a single character.
                if (letter == '\'')
                    return (
                        "has text in single quotes",
                        $"Use double quotes: `\"{text[(opened + 1)..(at - 1)].Truncate()}\"`."
                    );
            }
            else if (IsWordCharacter(letter) || letter is '.' or '$')
            {
                isEmpty = false;
                var first = at++;
                while (at < text.Length && IsWordCharacter(text[at]))
                    at++;
                // Fields, variables and numbers are not functions.
                var word = text[first..at];
                var isFunction = char.IsLetter(letter) || letter == '_';
                if (isFunction && !Functions.Contains(word) && !BuiltIns.Contains(word))
                    return (
                        $"uses the unknown function `{word.Truncate()}`",
                        Suggestion.Ask(word, Functions)
                            ?? $"If `{word.Truncate()}` is an argument, such as an interface name, put it "
                                + "in double quotes. Otherwise, use a function such as `GetPrivateIP`."
                    );
            }
            else
            {
                // A hyphen next to the braces only removes spaces.
                if (!char.IsWhiteSpace(letter) && letter != '-')
                    isEmpty = false;
                at++;
            }
        }

        return ("has no closing `}}`", "Add the closing `}}`.");
    }

    /// <summary>
    /// The index after the closing quote. Negative if there is none. Only raw strings can contain line breaks.
    /// </summary>
    private static int SkipQuoted(string text, int at)
    {
        var quote = text[at];
        if (quote == '`')
            return IndexAfter(text, at + 1, "`");
        for (var i = at + 1; i < text.Length && text[i] != '\n'; i++)
        {
            if (text[i] == quote)
                return i + 1;
            if (text[i] == '\\')
                i++;
        }

        return -1;
    }

    private static int IndexAfter(string text, int at, string mark)
    {
        var found = text.IndexOf(mark, at, StringComparison.Ordinal);
        return found >= 0 ? found + mark.Length : -1;
    }

    private static bool Starts(string text, int at, string mark) =>
        string.CompareOrdinal(text, at, mark, 0, mark.Length) == 0;

    private static bool IsWordCharacter(char letter) => char.IsLetterOrDigit(letter) || letter == '_';

    private static ImmutableSortedSet<string> Words(string words) =>
        words.Split(' ').ToImmutableSortedSet(StringComparer.Ordinal);
}
