using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of cluster peering.</summary>
internal static class PeeringIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.13.0",
            "1.13.8, 1.14.6, 1.15.2",
            "servers with peering",
            (a, _) => a.IsServer,
            "When a peer removes a service, a local service with the same name can lose its links to gateways.",
            "CHANGELOG 1.15.2 (16570)",
            affectsCluster: UsesPeering
        ),
        new(
            "1.13.0",
            "1.14.7, 1.15.3",
            "servers with peering",
            (a, _) => a.IsServer,
            "Servers can remove instances that a peer still exports.",
            "CHANGELOG 1.15.3 (17235)",
            affectsCluster: UsesPeering
        ),
        new(
            "1.13.0",
            "1.22.0",
            "peering, and servers with IPv6 addresses",
            (a, _) => a.IsServer && AdvertisesIPv6(a),
            "Peering tokens contain the IPv6 addresses of servers without brackets, so peers can't connect.",
            "agent/consul/peering_backend.go of 1.21.4 and 1.22.7; run with 1.21.4",
            affectsCluster: UsesPeering,
            workaround: "Create the token with `-server-external-addresses`, and put the addresses in brackets."
        ),
        new(
            "1.14.0",
            "1.15.7, 1.16.3",
            "an HTTP service of a terminating gateway that is exported to a peer",
            (a, d) => StandsForGateway(a, d, "mesh-gateway", "terminating-gateway"),
            "Peers can't reach an exported HTTP service behind a terminating gateway.",
            "CHANGELOG 1.16.3 (18959)",
            affectsCluster: t => HasLinkedService(t, s => IsExportedToPeer(t, s) && UsesHttp(t, s))
        ),
        new(
            "1.14.0",
            "1.15.12+ent, 1.16.8+ent, 1.17.5+ent, 1.18.2",
            "a TCP service of a terminating gateway that is exported to a peer",
            (a, d) => StandsForGateway(a, d, "mesh-gateway", "terminating-gateway"),
            "Peers can't reach an exported TCP service behind a terminating gateway.",
            "CHANGELOG 1.18.2 (19881)",
            affectsCluster: t => HasLinkedService(t, s => IsExportedToPeer(t, s) && !UsesHttp(t, s))
        ),
        new(
            "1.14.0",
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "a service-intentions entry with sources of the same name from several peers",
            (a, d) => StandsForProxies(a, d),
            "Proxies can deny calls that an intention allows, if services of several peers have the same name.",
            "CHANGELOG 1.22.1 (23049)",
            affectsCluster: t => HasEntry(t, "service-intentions", HasNamesakesInPeers)
        ),
        new(
            "1.14.0",
            "1.14.11, 1.15.7, 1.16.3, 1.17.1",
            "`peer_through_mesh_gateways`, and a mesh gateway with a host name as its WAN address",
            (a, d) => StandsForGateway(a, d, "mesh-gateway"),
            "Mesh gateways don't start if several mesh gateways of a peer have a host name as their WAN address.",
            "CHANGELOG 1.17.1 (19268); agent/xds/clusters.go",
            affectsCluster: t =>
                HasEntry(t, "mesh", e => e.In("peering").Text("peer_through_mesh_gateways") == "true")
                && HasMeshGatewayWithHostName(t)
        ),
        new(
            "1.14.0",
            "1.15.16+ent, 1.18.6+ent, 1.19.4+ent, 1.20.2",
            "a service-resolver entry that redirects or fails over to a peer",
            (a, d) => StandsForProxies(a, d),
            "If a proxy no longer needs one target in a peer, it can also stop getting updates for other upstreams "
                + "that use this peer.",
            "CHANGELOG 1.20.2 (21871)",
            affectsCluster: t => HasEntry(t, "service-resolver", LeadsToPeer)
        ),
    ];

    private static bool IsExportedToPeer(Topology topology, EntryFields service) =>
        HasEntry(topology, "exported-services", e =>
            Services(e).Any(s => s.Text("name") == service.Text("name") && s.Items("consumers").Any(IsPeer))
        );

    private static bool HasNamesakesInPeers(EntryFields intentions) =>
        intentions
            .Items("sources")
            .Where(IsPeer)
            .GroupBy(s => s.Text("name"), s => s.Text("peer"))
            .Any(peers => peers.Distinct().Skip(1).Any());
}
