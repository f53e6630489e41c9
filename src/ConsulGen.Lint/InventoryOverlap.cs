using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds the agents that two inventories both define, and clusters that would join each other.</summary>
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

    /// <summary>Whether <see cref="Report"/> can have a finding about the other inventory.</summary>
    public static bool Concerns(Topology own, Topology other) => Find(own, other).Any() || FindJoins(own, other).Any();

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
        foreach (var other in others.Where(other => !Find(topology, other).Any()))
            foreach (var (server, entry) in FindJoins(topology, other).Take(1))
                findings.Add(
                    Rule,
                    server.SpanOf(entry),
                    $"The servers of {server.Datacenter} and those in the inventory {other.Name} form one cluster. "
                        + $"`{entry.Text.Truncate()}` finds both, and no gossip key keeps them apart.",
                    "Give each inventory its own `retry_join`, such as a tag with `${name}`, and its own gossip key."
                );
    }

    /// <summary>The items of <c>retry_join</c> with which servers find another inventory's servers.</summary>
    /// <remarks>An inventory with only clients joins another one on purpose.</remarks>
    private static IEnumerable<(Agent Server, ScalarValue Entry)> FindJoins(Topology own, Topology other) =>
        from datacenter in own.Datacenters
        join twin in other.Datacenters on datacenter.Name equals twin.Name
        from server in datacenter.Servers.Where(server => server.IsManaged).Take(1)
        from peer in twin.Servers.Where(peer => peer.IsManaged && HaveSameKey(server, peer))
        from entry in server.RetryJoin.ListItems<ScalarValue>()
        where Finds(entry, peer)
        select (server, entry);

    private static bool Finds(ScalarValue entry, Agent peer)
    {
        var join = JoinEntry.Parse(entry);
        if (join is { IsLoopback: true } || entry.Text.Contains("{{", StringComparison.Ordinal))
            return false;
        // Both use one query of a cloud, or one DNS name.
        if (join is not { Host: var host } || !Address.IsIP(host))
            return peer.RetryJoin?.Texts().Contains(entry.Text) is true;
        return host == peer.Address && (join.Value.Port ?? peer.Ports.SerfLan.Number) == peer.Ports.SerfLan.Number;
    }

    /// <summary>A file on the hosts can have another key in each cluster.</summary>
    private static bool HaveSameKey(Agent one, Agent other) =>
        (one.Config["encrypt"], other.Config["encrypt"]) switch
        {
            (SecretValue a, SecretValue b) => one.Secrets.GetValueOrDefault(a.Name) is { } secret
                && secret.Source is SecretSource.Command or SecretSource.Environment or SecretSource.Literal
                && other.Secrets.GetValueOrDefault(b.Name) is { } twin
                && (secret.Source, secret.Text) == (twin.Source, twin.Text),
            var (a, b) => ValueComparison.AreEqual(a, b),
        };

    private static string EndpointOf(Agent agent) => Address.WithPort(agent.Address, agent.Ports.SerfLan);
}
