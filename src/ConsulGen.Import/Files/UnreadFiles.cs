using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reports the files that no reader understood, so that none is lost silently.</summary>
internal static partial class UnreadFiles
{
    public static bool MentionsAgent(string text) =>
        text.Split('\n').Any(line => !line.AsSpan().TrimStart().StartsWith("#") && AgentSetting().IsMatch(line));

    public static void Report(SourceText file, FindingBag findings)
    {
        var span = new SourceSpan(file, 1, 1, 1);
        if (MentionsAgent(file.Text) || AgentFileName().IsMatch(file.Path) || file.Text.Split('\n').Any(Edit().IsMatch))
            findings.Add(
                ImportRules.Todo,
                span,
                "This file seems to configure agents, but import doesn't read scripts, templates or other formats.",
                "Read what runs on the hosts with `consulgen import --hosts`."
            );
        else
            findings.Add(ImportRules.OtherFile, span, "Import found no settings of agents in this file.");
    }

    /// <summary>A command, a key that few other programs have, or a variable of an Ansible role.</summary>
    [GeneratedRegex(
        """consul(?:\.exe|:[\w.-]+|_?bin\w*)?["',} \t]+agent["', \t]+[-\\$]"""
            + """|(?<!(?:nomad|snapshot|vault) +)\bagent["', \t]+--?(?:config-[df]|server)"""
            + """|\bimage: *["']?\S*\bconsul\b(?!-)|\[consul_instances"""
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

    /// <summary>A line of shell code that writes or changes an agent's file.</summary>
    [GeneratedRegex(@"^(?!\s*#)(?>.*?(?:\bsed +-i|>|\btee ))(?>.*?consul).*\.(?:hcl|json)\b")]
    private static partial Regex Edit();
}
