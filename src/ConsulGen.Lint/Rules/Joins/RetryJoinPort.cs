using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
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
        if (ports.Count == 0)
            return;
        foreach (var client in datacenter.Clients.Where(c => !ports.Contains(c.Ports[Lan.Port])))
        {
            if (client.Config[Lan.List] is not ListValue { Items: [ScalarValue onlyEntry] })
                continue;
            if (DefinitionKeys.IsSet(client.Config, "segment") || !CloudJoin.IsCloudJoin(onlyEntry.Text))
                continue;
            var providerAddsPorts = onlyEntry.Text.Contains("provider=k8s", StringComparison.Ordinal);
            if (providerAddsPorts)
                continue;
            report(
                client.SpanOf(onlyEntry),
                $"Cloud discovery finds only addresses, so clients try their own port {client.Ports[Lan.Port]}. "
                    + $"But the servers listen for gossip on {ports[0]}.",
                "Use the same `ports.serf_lan` on servers and clients.",
                condition: "cloud-join"
            );
        }
    }

    private static void Check(
        JoinList joining,
        IEnumerable<Agent> agents,
        IReadOnlyDictionary<string, List<Agent>> addresses,
        Report report
    )
    {
        var reportOnce = OncePerPosition(report);
        // Hosts of a group share the list.
        var lists = agents.Select(a => (List: a.Config[joining.List] as ListValue, a.Ports[joining.Port].Number));
        foreach (var (list, ownPort) in lists.Distinct())
            foreach (var item in list?.Items ?? [])
            {
                if (!item.Span.Exists || JoinEntry.Parse(item) is not { IsLoopback: false } entry)
                    continue;
                if (FindProblem(joining, entry, ownPort, addresses) is not { } problem)
                    continue;
                var help = problem.CorrectEntry is null
                    ? $"Use the host's `{joining.Port}` port."
                    : $"Write `\"{problem.CorrectEntry}\"`.";
                reportOnce(
                    item.Span,
                    problem.Message,
                    $"{help} Or remove `{joining.List}`, and ConsulGen generates the list.",
                    fileHelp: help,
                    condition: "entry"
                );
            }
    }

    /// <param name="CorrectEntry">The entry that works, or null if that is unknown.</param>
    private sealed record Problem(string Message, string? CorrectEntry = null);

    private static Problem? FindProblem(
        JoinList joining,
        JoinEntry entry,
        int ownPort,
        IReadOnlyDictionary<string, List<Agent>> addresses
    )
    {
        if (addresses.TryGetValue(entry.Host, out var targets))
            return FindWrongPort(joining, entry, ownPort, targets);
        return FindMissingBrackets(joining, entry, addresses) ?? FindOtherDefaultPort(joining, entry, ownPort);
    }

    private static Problem? FindWrongPort(JoinList joining, JoinEntry entry, int ownPort, List<Agent> targets)
    {
        var port = entry.Port ?? ownPort;
        if (targets.Exists(t => t.Ports[joining.Port].Number == port))
            return null;
        var name = targets[0].Name;
        var gossipPort = targets[0].Ports[joining.Port].Number;
        if (gossipPort == 0)
            return new($"`{joining.List}` contains {entry.Host}, but `{joining.Port}` is disabled on {name}.");
        var message = entry.Port is null
            ? $"`{joining.List}` contains {entry.Host} without a port, so agents try their own port {ownPort}. "
                + $"But {name} listens for gossip on {gossipPort}."
            : $"Agents can't join {name} through this entry of `{joining.List}`. It has port {port}, but {name} "
                + $"listens for gossip on {gossipPort}.";
        return new(message, Address.WithPort(entry.Host, gossipPort));
    }

    /// <summary>Finds an entry such as <c>fd00::1:8301</c>, which was meant as <c>[fd00::1]:8301</c>.</summary>
    private static Problem? FindMissingBrackets(
        JoinList joining,
        JoinEntry entry,
        IReadOnlyDictionary<string, List<Agent>> addresses
    )
    {
        var colon = entry.Host.LastIndexOf(':');
        if (colon <= 0)
            return null;
        var address = entry.Host[..colon];
        var port = entry.Host[(colon + 1)..];
        var targets = addresses.GetValueOrDefault(Address.Canonical(address));
        if (targets?.Find(t => IsNumber(port, t.Ports[joining.Port].Number)) is not { } meant)
            return null;
        return new(
            $"Agents can't join {meant.Name} through {entry.Host} in `{joining.List}`. Without brackets, Consul "
                + $"reads the port as a part of the IPv6 address.",
            Address.WithPort(address, meant.Ports[joining.Port])
        );
    }

    /// <summary>For a host outside the inventory, only Consul's other default ports are surely wrong.</summary>
    private static Problem? FindOtherDefaultPort(JoinList joining, JoinEntry entry, int ownPort)
    {
        if (entry.Port is not { } port || port == ownPort)
            return null;
        if (PortName.All.FirstOrDefault(p => p.Standard == port && p.Name != joining.Port) is not { } other)
            return null;
        return new(
            $"`{joining.List}` uses port {port} of {entry.Host}, Consul's `{other.Name}` port. Agents can join only "
                + $"through the `{joining.Port}` port."
        );
    }

    private static bool IsNumber(string text, int number) => text == number.ToString(CultureInfo.InvariantCulture);
}
