using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Each agent needs the address that another one still has, so no order works.</summary>
internal sealed class AddressesSwapped : RiskRule
{
    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        var holders = new Dictionary<(NetworkAddress, Port), AgentChange>();
        var moving = new List<AgentChange>();
        foreach (var agent in change.Agents)
        {
            if (agent is not { Old: { } old, New: { } next })
                continue;
            if (old.Address.Length == 0 || next.Address.Length == 0 || old.GossipEndpoint == next.GossipEndpoint)
                continue;
            holders.TryAdd(old.GossipEndpoint, agent);
            moving.Add(agent);
        }

        var seen = new HashSet<AgentChange>(ReferenceEqualityComparer.Instance);
        foreach (var agent in moving)
        {
            if (FindCycle(agent, holders, seen) is not [var first, ..] ring)
                continue;
            report(
                Severity.Error,
                first.Agent.AddressSpan.Exists ? first.Agent.AddressSpan : first.Agent.Span,
                "These hosts swap addresses: "
                    + string.Join(", ", ring.Select(a => $"{a.Name} gets {a.New?.Address}"))
                    + ". In any order, two machines would share an address for a while, which breaks Raft and gossip.",
                $"Use separate changes. First move {first.Name} to an unused address. Then move the other hosts. Last, "
                    + $"move {first.Name} to {first.New?.Address}.",
                ring.Select(a => a.Name)
            );
        }
    }

    /// <summary>
    /// The agents that wait for each other's address, from <paramref name="start"/> on. Null if one of the addresses is
    /// free. Each agent is visited once.
    /// </summary>
    private static List<AgentChange>? FindCycle(
        AgentChange start,
        Dictionary<(NetworkAddress, Port), AgentChange> holders,
        HashSet<AgentChange> seen
    )
    {
        var path = new List<AgentChange>();
        var at = start;
        while (seen.Add(at))
        {
            path.Add(at);
            if (FindAddressOwner(at, holders) is not { } next)
                return null;
            at = next;
        }

        var index = path.FindIndex(a => ReferenceEquals(a, at));
        return index < 0 ? null : path[index..];
    }

    private static AgentChange? FindAddressOwner(
        AgentChange agent,
        Dictionary<(NetworkAddress, Port), AgentChange> holders
    ) =>
        agent.New is { } next ? holders.GetValueOrDefault(next.GossipEndpoint) : null;
}
