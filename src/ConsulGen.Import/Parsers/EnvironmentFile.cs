namespace ConsulGen.Import;

/// <summary>Reads the file of <c>EnvironmentFile=</c> as systemd does (systemd.exec(5)).</summary>
internal static partial class EnvironmentFile
{
    /// <summary>The assignments in their order. systemd skips other lines, also those with <c>export</c>.</summary>
    public static IEnumerable<(string Name, string Value)> Read(string text) =>
        from match in CommentOrAssignment().Matches(text.ReplaceLineEndings("\n"))
        where match.Groups["name"].Success
        let parts = match.Groups["part"].Captures.Select(part => Unquote(part.Value))
        select (match.Groups["name"].Value.Trim(), string.Concat(parts) + Unescape(match.Groups["rest"].Value));

    private static string Unquote(string part) =>
        part[0] == '\'' ? part[1..^1] : Regex.Replace(part[1..^1], @"\\(?:\n|([""\\`$]))", "$1");

    /// <summary>Spaces at the end count only after a backslash.</summary>
    private static string Unescape(string rest) => Regex.Replace(rest, @"\\(?:\n|(.))|[ \t]+\z", "$1");

    /// <summary>A value has quoted parts, which can span lines, and then a rest in which quotes are text.</summary>
    [GeneratedRegex(
        """
        ^[ \t]*(?:[#;](?>\\\n|.)*
        |(?<name>[^=\n]+)=(?>[ \t]*(?<part>'[^']*'|"(?>[^"\\]+|\\[\s\S])*"))*[ \t]*(?<rest>(?>\\[\s\S]|.)*))
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex CommentOrAssignment();
}
