using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DatacenterConflict : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
            // Consul converts the datacenter's name to lower case.
            if (
                agent.Config["datacenter"] is ScalarValue { HasPlaceholders: false, Text: var name }
                && !string.Equals(name, agent.Datacenter, StringComparison.OrdinalIgnoreCase)
            )
                report(
                    agent.SpanOf(agent.Config["datacenter"]),
                    $"This host is listed under {agent.Datacenter}, but its `datacenter` is `{name.Truncate()}`. "
                        + (IsSecondCluster(topology, agent, name)
                            ? "Two clusters with the same name can merge and lose data if one agent joins both."
                            : $"The agents in {agent.Datacenter} reject it."),
                    "Remove `datacenter`. ConsulGen sets it."
                );
    }

    /// <remarks>github.com/hashicorp/consul issue 4074; agent/consul/merge.go tells clusters apart by name.</remarks>
    private static bool IsSecondCluster(Topology topology, Agent agent, string name) =>
        topology.Datacenters.Any(d => d.Name == name && !d.Servers.IsEmpty)
        && topology.Datacenters.Any(d =>
            d.Name == agent.Datacenter && !d.Servers.IsEmpty && d.Servers.All(s => s.Config.Text("datacenter") == name)
        );
}
