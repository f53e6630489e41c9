namespace ConsulGen.Lint;

internal sealed class NodeNameNotDns()
    : LintRule("node-name-not-dns", Severity.Warning, "DNS can't find a node by its name")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
            // Without the name, so that all hosts of a range have one finding.
            if (
                agent.Config["node_name"] is not { HasPlaceholders: true }
                && DnsLabel.ProblemOf(agent.NodeName) is { } problem
            )
                report(
                    agent.SpanOf(agent.Config["node_name"]),
                    $"DNS can't find this node, because its name {problem}.",
                    agent.NodeName == agent.AnsibleName && agent.NodeName.Contains('.', StringComparison.Ordinal)
                        ? "Rename the node. If its name comes from `hosts_from`, add `short_names: true` there."
                        : "Rename the node. Use up to 63 letters, digits and hyphens."
                );
    }
}
