using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Reports what works in an Ansible inventory, but does nothing in ours.</summary>
public static partial class AnsibleHabits
{
    private const string Rule = "ansible-feature";

    /// <summary>Adds a finding for Jinja, for connection variables, and for directories of variables.</summary>
    /// <param name="root">The merged inventory.</param>
    /// <param name="directories">The <c>group_vars</c> and <c>host_vars</c> in the inventory's directory.</param>
    /// <param name="files">Must have read the inventory's templates, which can use its variables.</param>
    public static void Report(
        YamlMapping root,
        IEnumerable<SourceText> directories,
        ReferencedFiles files,
        FindingBag findings
    )
    {
        var variables = new List<YamlScalar>();
        var texts = files.Content.Select(file => file.Text).ToList();
        Visit(root, key: "", parent: "", isLiquid: false);
        ReportVariables(variables, texts, findings);

        // If the team has its own Ansible inventory, these directories can belong to it, so don't report them.
        if ((root["deploy"] as YamlMapping)?["ansible_inventory"] is null)
            foreach (var directory in directories)
                findings.Add(
                    Rule,
                    new SourceSpan(directory, 1, 1, 1),
                    $"ConsulGen doesn't read `{Path.GetFileName(directory.Path)}`, so these settings have no effect.",
                    "Write them below the group or host in the inventory. To share them, use `traits` or `extends`."
                );

        void Visit(YamlNode node, string key, string parent, bool isLiquid)
        {
            switch (node)
            {
                case YamlMapping map:
                    if (key == "vars")
                        variables.AddRange(map.Entries.Select(entry => entry.Key));
                    foreach (var (name, value) in map.Entries)
                        Visit(value, name.Text, key, isLiquid || HoldsLiquid(name.Text, parent));
                    break;
                case YamlSequence list:
                    foreach (var item in list.Items)
                        Visit(item, key, parent, isLiquid);
                    break;
                case YamlScalar scalar when scalar.Text.Contains('{', StringComparison.Ordinal):
                    texts.Add(scalar.Text);
                    if (!isLiquid && !scalar.IsUnsafe && Jinja().IsMatch(scalar.Text))
                        ReportJinja(scalar, findings);
                    break;
            }
        }
    }

    private static bool HoldsLiquid(string key, string grandparent) =>
        key is "lint" or "text" || (grandparent == "apps" && key == "policy");

    private static void ReportJinja(YamlScalar value, FindingBag findings) =>
        findings.Add(
            Rule,
            value.Span,
            "This looks like a Jinja template, but ConsulGen copies it as it is.",
            "Use a placeholder: `${node_name}` for `inventory_hostname`, `${address}` for the host's address, or "
                + "`${vars.NAME}` for a variable."
        );

    private static void ReportVariables(List<YamlScalar> names, List<string> texts, FindingBag findings)
    {
        var used = texts.SelectMany(text => AnsibleVariable().Matches(text)).Select(match => match.Value).ToHashSet();
        foreach (var name in names.Where(name => name.Text.StartsWith("ansible_", StringComparison.Ordinal)))
        {
            if (used.Contains(name.Text))
                continue;
            var help = name.Text switch
            {
                "ansible_user" or "ansible_ssh_user" => "Set `ssh.user` instead.",
                "ansible_host" or "ansible_ssh_host" => "Set `ssh.host` instead.",
                _ => "Set it in your Ansible inventory, and name that in `deploy.ansible_inventory`.",
            };
            var message = $"`{name.Text.Truncate()}` has no effect, because Ansible doesn't get `vars`.";
            findings.Add(Rule, name.Span, message, help);
        }
    }

    [GeneratedRegex(@"ansible_\w+")]
    private static partial Regex AnsibleVariable();

    /// <summary>
    /// A statement, or a variable in lower case. In Go's templates, which Consul and Traefik use, such a word is a
    /// keyword, or a function that is followed by its arguments.
    /// </summary>
    [GeneratedRegex(
        @"\{%-?\s*(for|if|set)\s|\{\{-?\s*(?!(break|continue|else|end|now|timestamp)\b)[a-z]\w*([.\[(]|\s*[-+|~}])"
    )]
    private static partial Regex Jinja();
}
