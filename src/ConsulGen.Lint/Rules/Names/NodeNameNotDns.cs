using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NodeNameNotDns : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config["node_name"] is { HasPlaceholders: true })
            return;
        // Consul answers for names with dots, so each label counts on its own.
        var problems = agent.NodeName.Split('.').Select(FindProblem);
        if (problems.FirstOrDefault(p => p is not null) is { } problem)
            report(
                agent.SpanOf(agent.Config["node_name"]),
                problem,
                "Unless the node already runs, rename it. Use up to 63 letters, digits and hyphens between dots."
            );
    }

    /// <summary>The message doesn't contain the name, so that all hosts of a range have one finding.</summary>
    private static string? FindProblem(string label) => DnsLabel.DescribeProblem(label, "this node");
}
