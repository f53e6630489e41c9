namespace ConsulGen.Import;

/// <summary>Reads the options <c>command</c> and <c>environment</c> as supervisor does, with Python's shlex.</summary>
internal static partial class SupervisorWords
{
    /// <summary>The words of a command without their quotes. Null if a quote or an escape isn't complete.</summary>
    /// <remarks>No shell reads it. A backslash at the end of a line puts the line feed into a word.</remarks>
    public static ImmutableArray<string>? Split(string command) =>
        Word().Replace(command, "").AsSpan().ContainsAny('"', '\'', '\\')
            ? null
            : [.. Word().Matches(command).Select(word => string.Concat(word.Groups["part"].Captures.Select(Unquote)))];

    /// <summary>Replaces <c>%%</c> and the program's name. Other expressions stay.</summary>
    /// <returns>Null if a percent sign starts no expression.</returns>
    public static string? Expand(string value, string program) =>
        Expression().Replace(value, "").Contains('%', StringComparison.Ordinal)
            ? null
            : Expression().Replace(value, match => match.Value switch
            {
                "%%" => "%",
                "%(program_name)s" => program,
                var other => other,
            });

    public static IEnumerable<(string Name, string Value)> SplitEnvironment(string option) =>
        from pair in Variable().Matches(option)
        select (pair.Groups["name"].Value, pair.Groups["value"].Value.Trim('"', '\''));

    /// <summary>Whether <see cref="SplitEnvironment"/> returns all that the option has.</summary>
    public static bool IsEnvironment(string option) => Variable().Replace(option, "").AsSpan().Trim(", \t\n").IsEmpty;

    private static string Unquote(Capture part) =>
        part.Value switch
        {
            ['\'', .. var text, _] => text,
            ['"', .. var text, _] => Regex.Replace(text, @"\\([""\\])", "$1"),
            ['\\', .. var text] => text,
            var text => text,
        };

    [GeneratedRegex("""(?<part>"(?>[^"\\]+|\\.)*"|'[^']*'|\\.|[^ \t\r\n"'\\]+)+""", RegexOptions.Singleline)]
    private static partial Regex Word();

    [GeneratedRegex(@"%(?:%|\([^)]*\)[0-9]*[sd])")]
    private static partial Regex Expression();

    [GeneratedRegex("""(?<name>[A-Za-z_][A-Za-z0-9_]*)\s*=\s*(?<value>"[^"]*"|'[^']*'|[^,\s]*)""")]
    private static partial Regex Variable();
}
