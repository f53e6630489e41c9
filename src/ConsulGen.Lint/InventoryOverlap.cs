using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds the agents that two inventories both define.</summary>
public static class InventoryOverlap
{
    private const string Rule = "inventories-overlap";

    /// <summary>The pairs of agents with the same address and gossip port. Pools have no address.</summary>
    public static IEnumerable<(Agent Own, Agent Other)> Find(Topology own, Topology other) =>
        from agent in own.Agents
        where agent.Pool is null && agent.Address.Length > 0
        join twin in other.Agents on EndpointOf(agent) equals EndpointOf(twin)
        select (agent, twin);

    /// <summary>Those of the pairs in which both inventories would install an agent on one machine.</summary>
    public static IEnumerable<(Agent Own, Agent Other)> FindConflicts(Topology own, Topology other) =>
        Find(own, other).Where(pair =>
            pair.Own.IsManaged && pair.Other.IsManaged && !Address.IsLoopback(pair.Own.Address)
        );

    /// <summary>Reports the first shared agent for each other inventory, unless only one manages it.</summary>
    public static void Report(Topology topology, IEnumerable<Topology> others, FindingBag findings)
    {
        foreach (var other in others)
            foreach (var (agent, twin) in FindConflicts(topology, other).Take(1))
                findings.Add(
                    Rule,
                    agent.AddressSpan,
                    $"{agent.Name} has the address and port of {twin.Name} in the inventory {other.Name}: "
                        + $"{EndpointOf(agent)}.",
                    "Correct the address. If both agents run on one machine, give one of them a `port_offset`."
                );
    }

    private static string EndpointOf(Agent agent) => Address.WithPort(agent.Address, agent.Ports.SerfLan);
}
