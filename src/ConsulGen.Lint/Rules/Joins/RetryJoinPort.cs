using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RetryJoinPort : LintRule
{
    /// <param name="List">The key of the join list.</param>
    /// <param name="Port">The gossip port that the list needs.</param>
    private sealed record JoinList(string List, string Port);

    private static readonly JoinList Lan = new("retry_join", "serf_lan");

    private static readonly JoinList Wan = new("retry_join_wan", "serf_wan");

    public override void Check(Topology topology, Report report)
    {
        var everywhere = AgentsByAddress.IndexByWanAddress(topology.Datacenters);
        foreach (var datacenter in topology.Datacenters)
        {
            // segment-not-joined checks the ports of network segments.
            var agents = datacenter.Agents.Where(a => !DefinitionKeys.IsSet(a.Config, "segment"));
            Check(Lan, agents, datacenter.Addresses, report);
            CheckCloudJoin(datacenter, report);
            // Clients don't read this list, and servers without a WAN port don't join.
            Check(Wan, datacenter.Servers.Where(s => s.Ports.SerfWan.IsOpen), everywhere, report);
        }
    }

    /// <summary>Cloud discovery returns addresses without ports (agent/retry_join.go).</summary>
    private static void CheckCloudJoin(Datacenter datacenter, Report report)
    {
        var ports = datacenter.Servers.Select(s => s.Ports[Lan.Port]).ToList();
        foreach (var client in datacenter.Clients.Where(c => ports.Count > 0 && !ports.Contains(c.Ports[Lan.Port])))
            if (
                client.Config[Lan.List] is ListValue { Items: [ScalarValue entry] }
                && !DefinitionKeys.IsSet(client.Config, "segment")
                && CloudJoin.IsCloudJoin(entry.Text)
                // This provider adds the port of each pod.
                && !entry.Text.Contains("provider=k8s", StringComparison.Ordinal)
            )
                report(
                    client.SpanOf(entry),
                    $"Cloud discovery finds only addresses, so clients try their own port {client.Ports[Lan.Port]}. "
                        + $"But the servers listen for gossip on {ports[0]}.",
                    "Use the same `ports.serf_lan` on servers and clients."
                );
    }

    private static void Check(
        JoinList joining,
        IEnumerable<Agent> agents,
        IReadOnlyDictionary<string, List<Agent>> addresses,
        Report report
    )
    {
        // Hosts of a group share the list.
        var lists = new HashSet<(ListValue, int)>();
        var reported = new HashSet<SourceSpan>();
        foreach (var agent in agents)
            if (agent.Config[joining.List] is ListValue list && lists.Add((list, agent.Ports[joining.Port].Number)))
                foreach (var item in list.Items.Where(i => i.Span.Exists))
                    if (
                        JoinEntry.Parse(item) is { IsLoopback: false } entry
                        && FindProblem(joining, entry, agent.Ports[joining.Port].Number, addresses, out var correct)
                            is { } problem
                        && reported.Add(item.Span)
                    )
                        report(
                            item.Span,
                            problem,
                            (correct is null ? $"Use the host's `{joining.Port}` port." : $"Write `\"{correct}\"`.")
                                + $" Or remove `{joining.List}`, and ConsulGen generates the list."
                        );
    }

    /// <summary>Sets <c>correct</c> to the entry that works, or to null if that is unknown.</summary>
    private static RuleMessage? FindProblem(
        JoinList joining,
        JoinEntry entry,
        int own,
        IReadOnlyDictionary<string, List<Agent>> addresses,
        out string? correct
    )
    {
        correct = null;
        var port = entry.Port ?? own;
        if (addresses.TryGetValue(entry.Host, out var targets))
        {
            if (targets.Exists(t => t.Ports[joining.Port].Number == port))
                return null;
            var name = targets[0].Name;
            var gossip = targets[0].Ports[joining.Port].Number;
            if (gossip == 0)
                return $"`{joining.List}` contains {entry.Host}, but `{joining.Port}` is disabled on {name}.";
            correct = Address.WithPort(entry.Host, gossip);
            if (entry.Port is null)
                return $"`{joining.List}` contains {entry.Host} without a port, so agents try their own port {own}. "
                    + $"But {name} listens for gossip on {gossip}.";
            return $"Agents can't join {name} through this entry of `{joining.List}`. It has port {port}, but {name} "
                + $"listens for gossip on {gossip}.";
        }

        var colon = entry.Host.LastIndexOf(':');
        if (
            colon > 0
            && addresses.TryGetValue(Address.Canonical(entry.Host[..colon]), out targets)
            && targets.Find(t => IsNumber(entry.Host[(colon + 1)..], t.Ports[joining.Port].Number)) is { } meant
        )
        {
            correct = Address.WithPort(entry.Host[..colon], meant.Ports[joining.Port]);
            return $"Agents can't join {meant.Name} through {entry.Host} in `{joining.List}`. Without brackets, Consul "
                + $"reads the port as a part of the IPv6 address.";
        }

        // For a host outside the inventory, only Consul's other default ports are surely wrong.
        if (
            port == own
            || PortName.All.FirstOrDefault(p => p.Standard == port && p.Name != joining.Port) is not { } other
        )
            return null;
        return $"`{joining.List}` uses port {port} of {entry.Host}, Consul's `{other.Name}` port. Agents can join only "
            + $"through the `{joining.Port}` port.";
    }

    private static bool IsNumber(string text, int number) => text == number.ToString(CultureInfo.InvariantCulture);
}
