using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DuplicateNodeId : LintRule
{
    private const string RandomIdKey = "disable_host_node_id";

    public override void Check(Topology topology, Report report)
    {
        CheckWritten(topology.Agents.Where(HasId).OrderBy(a => a.Span, SourceOrder.Instance), report);
        CheckSharedMachines(
            topology
                .Agents.Where(a => a.Config.Flag(RandomIdKey) is false && !HasId(a) && a.Address.Length > 0)
                .OrderBy(a => a.Span, SourceOrder.Instance),
            report
        );
    }

    private static void CheckWritten(IEnumerable<Agent> agents, Report report)
    {
        var reportOnce = OncePerPosition(report);
        var owners = new Dictionary<string, Agent>();
        foreach (var agent in agents)
        {
            var id = agent.NodeId ?? "";
            if (!owners.TryGetValue(id, out var owner))
            {
                owners.Add(id, agent);
                continue;
            }

            reportOnce(
                FindSpan(agent),
                $"{agent.Name} and {owner.Name} reject each other, because both have the same `node_id` (at "
                    + $"{FindSpan(owner).Describe(FindSpan(agent))}).",
                "Remove `node_id` from the host that hasn't joined yet. Consul then generates a unique ID.",
                condition: "written"
            );
        }
    }

    /// <summary>Agents of one machine derive the same ID from it. Tested with 1.1.0 to 1.10.11.</summary>
    private static void CheckSharedMachines(IEnumerable<Agent> agents, Report report)
    {
        var first = new Dictionary<(MachineId Machine, string Datacenter), Agent>();
        foreach (var agent in agents)
        {
            if (first.TryAdd((agent.MachineId, agent.Datacenter), agent))
                continue;
            var other = first[(agent.MachineId, agent.Datacenter)];
            report(
                agent.Span,
                $"{agent.Name} and {other.Name} reject each other, because both derive their node ID from the same "
                    + $"machine.",
                $"Set `{RandomIdKey}: true`, so that each agent gets a random ID.",
                condition: "derived"
            );
        }
    }

    /// <summary>Whether the agent sets <c>node_id</c>. False for an empty ID, which Consul ignores.</summary>
    private static bool HasId(Agent agent) => agent.NodeId is not null;

    private static SourceSpan FindSpan(Agent agent) => agent.Config["node_id"]?.Span ?? agent.Span;
}
