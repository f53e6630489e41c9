using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Servers of other datacenters use a server's WAN address. Join lists are read only at the start.</summary>
internal sealed class WanLinkChanged : RiskRule
{
    private static readonly ImmutableArray<string> Addresses = ["advertise_addr_wan", "serf_wan"];

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.advertise_addr_wan", "agent.ports.serf_wan", "wan_address"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        var live = change.Datacenters.Where(d => d.StaysLive).ToList();
        if (live.Count < 2)
            return;
        // Datacenters that are separated on purpose are reported by federation-changed.
        foreach (var datacenter in live)
            ReportAddresses(datacenter, report);
        if (FindLostPrimary(change) is { } primary)
            ReportGateways(primary, report);
        var usesGateways = change.New.Agents.Any(agent => agent.IsServer && agent.Mesh.FederatesThroughGateways);
        if (!change.New.AreSeparate && !usesGateways)
            ReportJoinLists(change, live, report);
    }

    private static void ReportJoinLists(TopologyChange change, List<DatacenterChange> live, Report report)
    {
        if (FindJoined(change.Old, change.Old, _ => true) is not { } before)
            return;
        var keptServers = live.SelectMany(d => d.KeptServers).Select(server => server.Agent);
        var kept = keptServers.ToHashSet<Agent>(ReferenceEqualityComparer.Instance);
        if (FindJoined(change.New, change.Old, kept.Contains) is not { } after)
            return;
        foreach (var datacenter in live.Where(d => before.Contains(d.Name) && !after.Contains(d.Name)))
        {
            var first = datacenter.Agents.First(a => datacenter.NewServer(a) is not null);
            report(
                Severity.Warning,
                first.SpanOf("retry_join_wan", "start_join_wan"),
                $"{datacenter.Name} and the other datacenters will have no remaining servers in each other's "
                    + $"`retry_join_wan`. After a complete restart, {datacenter.Name} stays disconnected.",
                "Remove `retry_join_wan`, so that ConsulGen lists all servers. Or list two remaining servers of "
                    + "another datacenter.",
                datacenter.Agents.Where(a => datacenter.NewServer(a) is not null).Select(a => a.Name)
            );
        }
    }

    private static void ReportAddresses(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.Where(s => Addresses.Any(k => s.Key(k) is not null)).ToList();
        if (servers is not [var first, ..])
            return;
        var key = Addresses.Select(first.Key).OfType<KeyChange>().First();
        report(
            Severity.Warning,
            key.Span.Exists ? key.Span : first.Agent.Span,
            $"{key.Describe()} on {AgentCount.Describe(servers, "server")} in {datacenter.Name}. Other datacenters "
                + "mark a server as failed if they can't reach its new address.",
            "Open routes and firewalls for the new addresses first. Afterwards, check `consul members -wan` in the "
                + "other datacenters.",
            servers.Select(s => s.Name)
        );
    }

    /// <summary>
    /// The primary datacenter, if it keeps no gateway that running servers of a secondary one know. They learn new
    /// addresses through the old ones. If that fails, the leader also tries <c>primary_gateways</c>, which it read at
    /// its start (agent/consul/gateway_locator.go and agent/retry_join.go; tried with 1.21.4).
    /// </summary>
    private static DatacenterChange? FindLostPrimary(TopologyChange change)
    {
        var name = PrimaryDatacenter.NameIn(change.New);
        if (change.Datacenters.FirstOrDefault(d => PrimaryDatacenter.IsPrimary(d.Name, name)) is not { } primary)
            return null;
        var before = GatewaysOf(primary.Old);
        var after = GatewaysOf(primary.New);
        if (before.Count == 0 || after.Count == 0 || before.Overlaps(after))
            return null;
        var servers = change.Datacenters.Where(d => d.Name != primary.Name).SelectMany(d => d.KeptServers);
        return servers.FindKept(KnowsOnlyOldGateways).Count > 0 ? primary : null;

        // Any other entry, such as a DNS name, can lead to the new gateways.
        bool KnowsOnlyOldGateways(Agent old, Agent next) =>
            old.Mesh.FederatesThroughGateways
            && next.Mesh.FederatesThroughGateways
            && new EntryFields(old.Config).Scalars("primary_gateways").All(gateway => before.Contains(gateway.Text));

        static HashSet<string> GatewaysOf(Datacenter? datacenter) =>
            [.. (datacenter?.Agents ?? []).SelectMany(FindGateways)];
    }

    private static IEnumerable<string> FindGateways(Agent agent) =>
        MeshGateways.FindWanAddresses(agent.Services, agent.Address, agent.WanAddress);

    private static void ReportGateways(DatacenterChange primary, Report report)
    {
        var hosts = primary.Agents.Where(a => a.New is { } next && FindGateways(next).Any()).ToList();
        report(
            Severity.Warning,
            hosts[0].Agent.Span,
            $"Secondary datacenters will lose their connection to {primary.Name}, because none of its mesh gateways "
                + "keeps its address and port. It returns when their servers restart with the new `primary_gateways`.",
            "Keep one gateway at its old address and port, and add new ones if you need them. Move or remove the old "
                + "one in a second change.",
            hosts.Select(a => a.Name)
        );
    }

    /// <summary>Datacenters that join another one, or are joined. Null if an entry can mean any host.</summary>
    /// <param name="counts">Whether an entry for this server counts.</param>
    private static HashSet<string>? FindJoined(Topology topology, Topology old, Func<Agent, bool> counts)
    {
        var known = AgentsByAddress.IndexByWanAddress(topology.Datacenters);
        foreach (var (address, agents) in AgentsByAddress.IndexByWanAddress(old.Datacenters))
            known.TryAdd(address, agents);
        var targets = new JoinTargets(known, "serf_wan");
        var joined = new HashSet<string>();
        foreach (var server in topology.Datacenters.SelectMany(d => d.Servers))
        {
            var isNoList = server.Config["retry_join_wan"] is ScalarValue { Kind: not ScalarKind.Null };
            if (isNoList || server.Config["start_join_wan"] is not null)
                return null;
            if (server.RetryJoinWan is not { } list)
                continue;
            if (targets.Find(list, server) is not { } found)
                return null;
            foreach (var target in found.Where(t => t.Datacenter != server.Datacenter && counts(t)))
                joined.UnionWith([target.Datacenter, server.Datacenter]);
        }

        return joined;
    }
}
