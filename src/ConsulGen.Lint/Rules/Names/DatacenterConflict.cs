using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DatacenterConflict : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
        {
            if (agent.Config["datacenter"] is not ScalarValue { HasPlaceholders: false } name)
                continue;
            // Consul converts the datacenter's name to lower case.
            if (string.Equals(name.Text, agent.Datacenter, StringComparison.OrdinalIgnoreCase))
                continue;
            var consequence = IsSecondCluster(topology, agent, name.Text)
                ? "Two clusters with the same name can merge and lose data if one agent joins both."
                : $"The agents in {agent.Datacenter} reject it.";
            report(
                agent.SpanOf(name),
                $"This host is listed under {agent.Datacenter}, but its `datacenter` is `{name.Text.Truncate()}`. "
                    + consequence,
                "Remove `datacenter`. ConsulGen sets it.",
                fileHelp: "Give all agents of a datacenter the same `datacenter`."
            );
        }
    }

    /// <remarks>github.com/hashicorp/consul issue 4074; agent/consul/merge.go tells clusters apart by name.</remarks>
    private static bool IsSecondCluster(Topology topology, Agent agent, string name)
    {
        var clusters = topology.Datacenters.Where(datacenter => !datacenter.Servers.IsEmpty);
        var nameIsTaken = clusters.Any(cluster => cluster.Name == name);
        return nameIsTaken && clusters.Any(cluster => cluster.Name == agent.Datacenter && AllServersUseName(cluster));

        bool AllServersUseName(Datacenter cluster) => cluster.Servers.All(s => s.Config.Text("datacenter") == name);
    }
}
