namespace ConsulGen.Import;

/// <summary>Reports the files that no reader understood, so that none is lost silently.</summary>
internal static partial class UnreadFiles
{
    public const string CopyFromHosts = "Import the files from the hosts instead, or add the settings by hand.";

    public static bool MentionsAgent(string text) =>
        text.Split('\n').Any(line => !line.AsSpan().TrimStart().StartsWith("#") && AgentSetting().IsMatch(line));

    /// <summary>Whether a line of shell code writes or changes an agent's file.</summary>
    public static bool EditsConfig(string line) => Edit().IsMatch(line);

    /// <summary>The text of <c>server</c> in a template. Empty inside a condition, and null without the key.</summary>
    public static string? FindServerValue(string template)
    {
        if (ServerKey().Match(template) is not { Success: true } found)
            return null;
        var depth = Condition().Matches(template[..found.Index]).Sum(m => m.Groups[1].Success ? -1 : 1);
        return depth == 0 ? found.Groups[1].Value : "";
    }

    public static void Report(SourceText file, FindingBag findings)
    {
        var span = new SourceSpan(file, 1, 1, 1);
        if (MentionsAgent(file.Text) || AgentFileName().IsMatch(file.Path) || file.Text.Split('\n').Any(EditsConfig))
            findings.Add(
                ImportRules.Todo,
                span,
                "This file seems to configure agents, but import can't read its format or run its template.",
                CopyFromHosts
            );
        else
            findings.Add(ImportRules.OtherFile, span, "Import found no settings of agents in this file.");
    }

    /// <summary>A command, a key that few other programs have, or a variable of an Ansible role.</summary>
    [GeneratedRegex(
        """consul(?:\.exe|:[\w.-]+|_?bin\w*)?["',} \t]+agent["', \t]+[-\\$]|\bagent["', \t]+--?(?:config-[df]|server)"""
            + """|\b(?:(?:retry|start)[_-]join|bootstrap[_-]expect|advertise_addr|client_addr)\b"""
            + """|\bconsul_(?:datacenter|data_\w+|node_role|config\w*|raw_key|acl_\w+|tls_\w+):""",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase
    )]
    private static partial Regex AgentSetting();

    /// <summary>A template of an agent's file, or a drop-in for its unit.</summary>
    [GeneratedRegex(
        @"consul(?![-_]template)(?:.*\.(?:hcl|json|service)\.\w+|[^/]*\.service\.d/.*|[^/]*/templates/.*\.j2)$",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex AgentFileName();

    [GeneratedRegex(@"^(?!\s*#)(?>.*?(?:\bsed +-i|>|\btee ))(?>.*?consul).*\.(?:hcl|json)\b")]
    private static partial Regex Edit();

    [GeneratedRegex("""(?m)^[ \t]*"?server"? *[:=] *([^\s,]+)""")]
    private static partial Regex ServerKey();

    [GeneratedRegex(@"\{%[-+]? *(end)?if\b")]
    private static partial Regex Condition();
}
