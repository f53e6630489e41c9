using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Removing <c>retry_join_wan</c> doesn't separate datacenters: servers save the WAN members in
/// <c>serf/remote.snapshot</c> and join them again after a restart.
/// </summary>
internal sealed class FederationChanged : RiskRule
{
    private enum Link
    {
        None,
        Join,
        Gateways,
    }

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.connect.enable_mesh_gateway_wan_federation", "agent.peering.enabled"];

    public override void Check(TopologyChange change, Report report)
    {
        if (change.Datacenters.Count(d => d.StaysLive) < 2)
            return;
        if (!change.Old.AreSeparate && change.New.Federation.Kind == Federation.Peering)
        {
            report(
                Severity.Error,
                change.New.FederationSpan,
                "Federated datacenters can't become peers while they run. They share their secrets and their CA, and "
                    + "a secondary can't sign certificates without its primary.",
                "Keep the federation. Or start new clusters with `federation: peering`, and move the services there.",
                change.Datacenters.SelectMany(d => d.KeptServers).Select(s => s.Name)
            );
            return;
        }

        var changed = change
            .Datacenters.SelectMany(d => d.KeptServers)
            .Select(s => (Server: s, Was: LinkOf(s.Old), Becomes: LinkOf(s.New)))
            .Where(s => s.Was != s.Becomes)
            .GroupBy(s => (s.Was, s.Becomes), s => s.Server);
        foreach (var servers in changed)
        {
            // If the federation stays and only `retry_join_wan` is removed, the rule wan-link-changed reports that.
            if (servers.Key.Becomes == Link.None && !change.New.AreSeparate)
                continue;
            var names = servers.Select(s => s.Agent.Datacenter).Distinct();
            report(
                Severity.Warning,
                change.New.FederationSpan.Exists
                    ? change.New.FederationSpan
                    : servers.First().SpanOf("retry_join_wan", "start_join_wan", "connect"),
                $"Servers in {string.Join(", ", names)} will change from {DescribeLink(servers.Key.Was)} to "
                    + $"{DescribeLink(servers.Key.Becomes)}. {Consequence(servers.Key.Was, servers.Key.Becomes)}",
                Help(servers.Key.Was, servers.Key.Becomes, PrimaryDatacenter.NameIn(change.New)),
                servers.Select(s => s.Name)
            );
        }
    }

    private static Link LinkOf(Agent? server)
    {
        if (server is null)
            return Link.None;
        if (server.Mesh.FederatesThroughGateways)
            return Link.Gateways;
        if (WanJoins.HasJoinList(server))
            return Link.Join;
        return Link.None;
    }

    private static string DescribeLink(Link link) =>
        link switch
        {
            Link.Join => "direct WAN federation",
            Link.Gateways => "mesh gateways",
            _ => "separate clusters",
        };

    private static string Consequence(Link was, Link becomes) =>
        (was, becomes) switch
        {
            (_, Link.None) =>
                "Replication from the primary datacenter stops. If the WAN port stays open, the servers remember "
                    + "each other and reconnect.",
            (Link.None, _) => "The policies, intentions and configuration entries of the primary datacenter overwrite "
                + "those of each secondary datacenter.",
            _ => "Until all servers have restarted, some can't reach the other datacenters.",
        };

    private static string Help(Link was, Link becomes, string? primary) =>
        (was, becomes) switch
        {
            (_, Link.None) => "Close the WAN port in the same change: set `agent.ports.serf_wan: -1` for the servers.",
            (Link.None, _) => "First export the ACLs, intentions and configuration entries of the secondary, and use "
                + "one gossip key and CA.",
            (_, Link.Gateways) => $"First start the gateways of {primary ?? "the primary"} with `-expose-servers`.",
            _ => "First open the ports `server` and `serf_wan` in both directions.",
        };
}
