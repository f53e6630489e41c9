using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>
/// Splits commands and lists as systemd does (systemd.service(5), "Command lines"). Unlike in a shell, <c>#</c>,
/// <c>&gt;</c> and <c>&amp;</c> are ordinary characters.
/// </summary>
internal static partial class SystemdWords
{
    /// <summary>The words without their quotes and escapes. Null if a quote isn't closed.</summary>
    public static ImmutableArray<string>? Split(string text) =>
        Word().Replace(text, "").AsSpan().ContainsAny('"', '\'')
            ? null
            : [.. Word().Matches(text).Select(word => Unescape(string.Concat(word.Groups["text"].Captures)))];

    /// <summary>Whether a lone semicolon starts another command in the line.</summary>
    public static bool HasSeveralCommands(string text) =>
        Word().Matches(text.TrimEnd(' ', '\t', ';')).Any(word => word.Value == ";");

    /// <summary>
    /// Replaces variables: <c>$NAME</c> as a whole word becomes several words, and <c>${NAME}</c> stays inside its
    /// word. An unknown one stays as it is.
    /// </summary>
    public static ImmutableArray<string> Expand(IEnumerable<string> words, Dictionary<string, string> variables)
    {
        var expanded = new List<string>();
        foreach (var word in words)
        {
            if (word.StartsWith('$') && variables.TryGetValue(word[1..], out var value))
                expanded.AddRange(Systemd.SplitWords(value.ReplaceLineEndings(" ").Replace('\t', ' ')).Select(Unquote));
            else
                expanded.Add(Variable().Replace(word, match => Substitute(match, word)));
        }

        return [.. expanded];

        // In the line for a shell, that shell replaces the names without braces.
        string Substitute(Match match, string word) =>
            match.Value switch
            {
                "$$" => "$",
                [_, not '{', ..] when !word.Contains(" agent ", StringComparison.Ordinal) => match.Value,
                _ => variables.GetValueOrDefault(match.Groups["name"].Value, match.Value),
            };

        static string Unquote(string word) => Regex.Replace(word, @"\\(.)", "$1");
    }

    /// <summary>The names of the variables that a command refers to.</summary>
    public static IEnumerable<string> ListVariables(string command) =>
        Variable().Matches(command).Select(match => match.Groups["name"].Value);

    /// <summary>An unknown escape stays, with its backslash.</summary>
    private static string Unescape(string word) =>
        word == @"\;"
            ? ";"
            : Escape().Replace(word, match => match.Value[1] switch
            {
                'x' or 'u' => $"{(char)Convert.ToInt32(match.Value[2..], 16)}",
                >= '0' and <= '3' => $"{(char)Convert.ToInt32(match.Value[1..], 8)}",
                var letter => $"{"\a\b\f\n\r\t\v \\\"'"["abfnrtvs\\\"'".IndexOf(letter, StringComparison.Ordinal)]}",
            });

    [GeneratedRegex("""(?:"(?<text>(?>[^"\\]+|\\.)*)"|'(?<text>(?>[^'\\]+|\\.)*)'|(?<text>\\.?|[^ \t\n"'\\]+))+""")]
    private static partial Regex Word();

    [GeneratedRegex("""\\(?:[abfnrtvs\\"']|x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|[0-3][0-7]{2})""")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\$(?:\$|\{(?<name>[A-Za-z_][A-Za-z0-9_]*)\}|(?<name>[A-Za-z_][A-Za-z0-9_]*))")]
    private static partial Regex Variable();
}
