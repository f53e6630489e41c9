using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NodeNameNotDns : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        // Without the name, so that all hosts of a range have one finding. Consul answers for names with dots.
        if (
            agent.Config["node_name"] is not { HasPlaceholders: true }
            && agent.NodeName.Split('.').Select(FindProblem).FirstOrDefault(p => p is not null) is { } problem
        )
            report(
                agent.SpanOf(agent.Config["node_name"]),
                problem,
                "Unless the node already runs, rename it. Use up to 63 letters, digits and hyphens between dots."
            );
    }

    private static string? FindProblem(string label) => DnsLabel.DescribeProblem(label, "this node");
}
