namespace ConsulGen.Import;

/// <summary>
/// Reads shell scripts: the files that they write from here-documents, and the agents that they start.
/// </summary>
internal static partial class ScriptReader
{
    /// <summary>The largest number of files from one script.</summary>
    private const int MaxFiles = 1000;

    /// <summary>
    /// The files that <c>cat &gt; FILE &lt;&lt; EOF</c> writes, with their positions in the script. Paths start with
    /// the script's.
    /// </summary>
    public static IEnumerable<(SourceText File, int From, int To)> Files(SourceText script)
    {
        var (text, at) = (script.Text, 0);
        for (var count = 0; count < MaxFiles && HereDocument().Match(text, at) is { Success: true } found; count++)
        {
            at = found.Index + found.Length;
            var body = text.IndexOf('\n', at) + 1;
            if (body == 0)
                yield break;
            var line = text[(text.LastIndexOf('\n', found.Index) + 1)..body];
            var target = OutputFile().Match(line);
            // The text is a script itself, as in a Vagrantfile or after `sudo bash`.
            if (!target.Success || line.AsSpan().TrimStart().StartsWith("#"))
                continue;
            var end = End(text, body, found.Groups["mark"].Value);
            // Without an end, the rest of the script is its text, as in a shell.
            if (end < 0)
                yield break;
            at = end;
            var path = target.Groups["path"].Value.TrimStart('/');
            yield return (new SourceText($"{script.Path}/{path}", text[body..end]), body, end);
        }
    }

    /// <summary>
    /// The script with the values of its variables, as far as it sets them once, to plain text. Nothing moves to
    /// another line.
    /// </summary>
    public static SourceText Expanded(SourceText script)
    {
        var assigned = Assignment().Matches(script.Text).ToLookup(m => m.Groups["name"].Value, StringComparer.Ordinal);
        var values = assigned
            .Where(a => a.Skip(1).All(m => m.Groups["value"].Value == a.First().Groups["value"].Value))
            .Where(a => a.First().Groups["value"] is { Success: true, Length: > 0 })
            .ToDictionary(a => a.Key, a => a.First().Groups["value"].Value.Trim('"', '\''), StringComparer.Ordinal);
        return values.Count == 0
            ? script
            : new SourceText(
                script.Path,
                Variable().Replace(script.Text, m => values.GetValueOrDefault(m.Groups[1].Value, m.Value))
            );
    }

    /// <param name="files">The files that the script writes.</param>
    public static IEnumerable<Launch> Agents(
        SourceText script,
        IReadOnlyList<(SourceText File, int From, int To)> files,
        FindingBag findings
    )
    {
        var (file, at, previous) = (0, 0, 0);
        while (Command().Match(script.Text, at) is { Success: true } found)
        {
            // A command in quotes is the argument of another one, such as `su -c`.
            at = found.Index > 0 && script.Text[found.Index - 1] is '"' or '\'' ? found.Index - 1 : found.Index;
            var words = ShellWords.Split(script.Text, ref at);
            while (file < files.Count && files[file].To <= found.Index)
                file++;
            var (line, column) = script.PlaceOf(found.Index);
            if (
                (file < files.Count && files[file].From <= found.Index)
                || CommentOrMessage().IsMatch(script.Line(line).AsSpan(0, column - 1))
            )
                continue;
            var span = new SourceSpan(script, line, column, found.Length);
            if (AgentCommand.Find(words, span, findings) is not { } command)
                continue;
            var before = script.Text[previous..found.Index].Replace("\\\n", " ", StringComparison.Ordinal);
            previous = found.Index;
            AgentCommand.ReportContainer(before[(before.LastIndexOf('\n') + 1)..].Split(), span, findings);
            var copies = Copy()
                .Matches(before)
                .Select(m => (m.Groups["from"].Value, m.Groups["to"].Value.TrimEnd('/')));
            yield return new Launch(span, null, command) { Copies = [.. copies] };
        }
    }

    /// <summary>Reports configuration whose final text is only known after the script has run.</summary>
    /// <param name="written">The files that the script writes from here-documents.</param>
    public static void ReportEdits(SourceText script, IEnumerable<SourceText> written, FindingBag findings)
    {
        for (var line = 1; line <= script.LineCount; line++)
            if (UnreadFiles.EditsConfig(script.Line(line)) && !HereDocument().IsMatch(script.Line(line)))
                findings.Add(
                    ImportRules.Todo,
                    new SourceSpan(script, line, 1, 1),
                    "This command changes an agent's configuration, and import doesn't run commands.",
                    UnreadFiles.CopyFromHosts
                );
        foreach (var versions in written.GroupBy(f => f.Path, StringComparer.Ordinal))
            if (versions.Skip(1).Any() && versions.Any(f => UnreadFiles.MentionsAgent(f.Text)))
                findings.Add(
                    ImportRules.Todo,
                    new SourceSpan(versions.First(), 1, 1, 1),
                    "The script writes this file several times. The inventory may mix the settings of different hosts.",
                    UnreadFiles.CopyFromHosts
                );
    }

    /// <summary>Those that a script, an image or another file downloads.</summary>
    public static IEnumerable<ConsulVersion> Releases(SourceText script) =>
        Download().Matches(script.Text).Select(m => ConsulVersion.Parse(m.Groups[1].Value)).OfType<ConsulVersion>();

    /// <summary>The start of the line that contains only the mark, or -1.</summary>
    private static int End(string text, int from, string mark)
    {
        for (var at = from; at < text.Length;)
        {
            var end = text.IndexOf('\n', at) is >= 0 and var found ? found : text.Length;
            if (text.AsSpan(at, end - at).Trim().SequenceEqual(mark))
                return at;
            at = end + 1;
        }

        return -1;
    }

    [GeneratedRegex("""(?<!<)<<-?[ \t]*["'\\]?(?<mark>\w+)""", RegexOptions.CultureInvariant)]
    private static partial Regex HereDocument();

    /// <summary><c>&gt; FILE</c> or <c>tee FILE</c>.</summary>
    [GeneratedRegex("""(?:(?<!=)>|\btee(?: +-a)? )[ \t]*["']?(?!/dev/)(?<path>[\w./@${}~-]+)""")]
    private static partial Regex OutputFile();

    [GeneratedRegex(@"^\s*(?:#|(?:echo|printf)\s[^;&|]*$)")]
    private static partial Regex CommentOrMessage();

    [GeneratedRegex("""(?m)^[ \t]*(?:sudo )?(?:cp|mv)(?: -\w+)* +"?(?<from>[^\s"]+)"? +"?(?<to>[^\s";]+)""")]
    private static partial Regex Copy();

    [GeneratedRegex(
        @"\b(?:consul[_/:=]|(?i:consul_version)""?[ =:]+[""']?)v?(\d+\.\d+\.\d+(?:\+ent(?:\.fips\d{4})?)?)(?![.\d])",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Download();

    /// <summary>A value with a variable or a command in it has no group.</summary>
    [GeneratedRegex(
        @"(?<![\w$\{.-])(?<name>[A-Za-z_]\w*)=(?:(?<value>""[^""$`\n]*""|'[^'\n]*'|[\w./:@%+,-]+)(?=[\s;]|$))?",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Assignment();

    [GeneratedRegex(@"(?<!\\)\$\{?([A-Za-z_]\w*)\}?", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();

    [GeneratedRegex(
        @"(?<=^|[\s;&|(""'])[\w./-]*consul(:[\w.-]+)?(?:[ \t]|\\\n)+agent(?:[ \t]|\\\n)+[-$]",
        RegexOptions.CultureInvariant | RegexOptions.Multiline
    )]
    private static partial Regex Command();
}
