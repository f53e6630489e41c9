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

    private const string InheritedRule = "inherited-host";

    private const string Wan = "serf_wan";

    /// <summary>The keys that list agents to join, with the port that they use.</summary>
    private static readonly (string Key, string Port)[] JoinLists =
    [
        ("retry_join", "serf_lan"),
        ("start_join", "serf_lan"),
        ("retry_join_wan", Wan),
        ("start_join_wan", Wan),
    ];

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

    /// <summary>The hosts that both an inventory and its base manage, with the same name and address.</summary>
    /// <remarks>Pools have no address, and a loopback address doesn't tell which machine is meant.</remarks>
    private static IEnumerable<Host> FindInherited(Topology own, Topology basis) =>
        from host in own.Hosts
        where host is { IsDeployed: true, Address.Length: > 0 } && !Address.IsLoopback(host.Address)
        join twin in basis.Hosts on (host.BundlePath, host.Address) equals (twin.BundlePath, twin.Address)
        where twin.IsManaged
        select host;

    /// <param name="bases">The inventories that it extends, and that are clusters with other names.</param>
    public static void ReportInherited(Topology topology, IEnumerable<Topology> bases, FindingBag findings)
    {
        foreach (var basis in bases)
            foreach (var hosts in FindInherited(topology, basis).GroupBy(host => host.Span))
                findings.Add(
                    InheritedRule,
                    hosts.Key,
                    $"{topology.Name} inherits {HostNames.Short(hosts.Select(host => host.Name))} from {basis.Name} "
                        + "with the same address, so both clusters would deploy to one machine.",
                    "Move the shared settings to a base without hosts, and extend that in both inventories. Or set "
                        + $"another `address` in {topology.Name}, or remove the host there with "
                        + $"`{hosts.First().Name}: null`."
                );
    }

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
            foreach (var (agent, key, entry) in FindJoins(topology, other).Take(1))
                findings.Add(
                    Rule,
                    agent.SpanOf(entry),
                    $"{agent.Name} joins the servers of the inventory {other.Name}, which also has a datacenter "
                        + $"{agent.Datacenter}. `{entry.Text.Truncate()}` finds them, and no gossip key keeps the "
                        + "clusters apart.",
                    $"Give each inventory its own `{key}`, such as a tag with `${{name}}`, and its own gossip key."
                );
    }

    /// <summary>The items of join lists with which agents find another inventory's servers.</summary>
    /// <remarks>An inventory with only clients, or with other datacenters, joins another one on purpose.</remarks>
    private static IEnumerable<(Agent Agent, string Key, ScalarValue Entry)> FindJoins(Topology own, Topology other) =>
        from datacenter in own.Datacenters.Where(HasOwnServers)
        join twin in other.Datacenters.Where(HasOwnServers) on datacenter.Name equals twin.Name
        from list in JoinLists
        let peers = list.Port == Wan ? other.Datacenters.SelectMany(d => d.Servers) : twin.Servers
        from peer in peers.Where(peer => peer.IsManaged)
        let targets = ListTargets(peer, list.Port)
        from agent in list.Port == Wan ? datacenter.Servers : datacenter.Agents
        where agent.IsManaged && HaveSameKey(agent, peer)
        from entry in agent.Config[list.Key].ListItems<ScalarValue>()
        where ParseTarget(entry, agent, list.Port) is { } target && targets.Contains(target)
        select (agent, list.Key, entry);

    private static bool HasOwnServers(Datacenter datacenter) => datacenter.Servers.Any(server => server.IsManaged);

    /// <summary>What finds a server's cluster: its address, and the names and cloud queries that it joins.</summary>
    private static HashSet<JoinEntry> ListTargets(Agent server, string port) =>
        [
            new(port == Wan ? server.WanAddress ?? server.Address : server.Address, server.Ports[port].Number),
            .. from list in JoinLists
            where list.Port == port
            from entry in server.Config[list.Key].ListItems<ScalarValue>()
            let target = ParseTarget(entry, server, port)
            where target is { } found && !Address.IsIP(found.Host)
            select target.GetValueOrDefault(),
        ];

    /// <summary>An item in one spelling, with its port. Null if its meaning depends on the host.</summary>
    private static JoinEntry? ParseTarget(ScalarValue entry, Agent agent, string port)
    {
        var join = JoinEntry.Parse(entry);
        if (join is { IsLoopback: true } || entry.Text.Contains("{{", StringComparison.Ordinal))
            return null;
        // The words of a cloud query can have any order.
        var words = entry.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal);
        var host = join?.Host.TrimEnd('.').ToLowerInvariant() ?? string.Join(' ', words);
        return new JoinEntry(host, join?.Port ?? agent.Ports[port].Number);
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
