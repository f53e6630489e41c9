using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of mesh, ingress and terminating gateways.</summary>
internal static class GatewayIssues
{
    private static readonly string[] AllGateways =
    [
        "api-gateway",
        "ingress-gateway",
        "mesh-gateway",
        "terminating-gateway",
    ];

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.6.0",
            "2.0.0",
            "a mesh gateway with a host name as its WAN address, and `mesh_gateway.mode: remote`",
            (a, d) => StandsForProxies(a, d),
            "With `mesh_gateway.mode: remote`, Envoy rejects a mesh gateway whose WAN address is a host name: "
                + "\"malformed IP address\".",
            "CHANGELOG 2.0.0 (23543); agent/xds/clusters.go",
            affectsCluster: t => HasGatewayMode(t, "remote") && HasMeshGatewayWithHostName(t),
            workaround: "Use the gateway's IP address. Or set `mesh_gateway.mode: local`, which resolves host names "
                + "in Consul 1.8 and later."
        ),
        new(
            "1.8.0",
            "1.15.8, 1.16.4, 1.17.1",
            "servers with `connect.enable_mesh_gateway_wan_federation`",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways,
            "Servers can crash if another datacenter uses the same LAN addresses.",
            "CHANGELOG 1.17.1 (19503)"
        ),
        new(
            "1.8.0",
            "1.15.15+ent, 1.18.5+ent, 1.19.3+ent, 1.20.1",
            "a gateway with `envoy_dns_discovery_type: STRICT_DNS`",
            (a, d) => StandsForGateway(a, d, "mesh-gateway", "terminating-gateway"),
            "Gateways call only one instance of a service whose instances have different host names, even with "
                + "`STRICT_DNS`.",
            "CHANGELOG 1.20.1 (21655); agent/xds/clusters.go",
            affectsCluster: UsesStrictDns
        ),
        new(
            "1.8.0",
            "1.14.9, 1.15.5, 1.16.1",
            "an ingress-gateway entry with an HTTP listener",
            (a, d) => StandsForGateway(a, d, "ingress-gateway"),
            "HTTP listeners of gateways and proxies reject WebSocket connections.",
            "CHANGELOG 1.16.1 (18150)",
            affectsCluster: t =>
                HasEntry(t, "ingress-gateway", e => e.Items("listeners").Any(l => l.Text("protocol") == "http")),
            workaround: "Use the protocol tcp for services with WebSockets."
        ),
        new(
            "1.9.0",
            "1.21.14+ent, 1.22.8+ent, 2.0.0",
            "a service of kind api-gateway or terminating-gateway, and a service-intentions entry with permissions for "
                + "paths",
            (a, d) => StandsForGateway(a, d, "api-gateway", "terminating-gateway"),
            "Requests through API and terminating gateways can bypass intentions by spelling the path differently "
                + "(CVE-2024-10005).",
            "CHANGELOG 2.0.0 (23534)",
            affectsCluster: t => HasPermissionsForRequests(t) && HasGateway(t, "api-gateway", "terminating-gateway"),
            needsAttacker: true
        ),
        new(
            "1.10.0",
            "1.13.7, 1.14.5, 1.15.1",
            "streaming, and a service-resolver entry with `subsets` for a service of a terminating gateway",
            (a, d) => StandsForProxies(a, d) && a.Streaming.UsesStreaming,
            "Proxies find no instances in a subset of a service behind a terminating gateway.",
            "CHANGELOG 1.15.1 (16499); agent/rpcclient/health/view.go",
            affectsCluster: t => HasLinkedService(t, s => HasResolver(t, s, r => r.Has("subsets")))
        ),
        new(
            "1.16.5, 1.17.2",
            "1.16.6, 1.17.3",
            "a service of kind terminating-gateway",
            (a, d) => StandsForGateway(a, d, "terminating-gateway"),
            "Terminating gateways check certificate names too strictly, and reject services outside the mesh.",
            GeneralIssues.Docs + " (20360)",
            affectsCluster: t => HasGateway(t, "terminating-gateway")
        ),
        new(
            "1.22.0",
            "1.22.1",
            "gateways",
            (a, d) => StandsForGateway(a, d, AllGateways),
            "`consul connect envoy -register` can crash when it registers a gateway.",
            "github.com/hashicorp/consul pull request 23021; command/connect/envoy/envoy.go",
            affectsCluster: t => HasGateway(t, AllGateways),
            workaround: "Define the gateway as a service of its agent, and start Envoy without `-register`."
        ),
        new(
            "2.0.0",
            "2.0.2",
            "a terminating-gateway entry with `ca_file` and no `cert_file`",
            (a, d) => StandsForGateway(a, d, "terminating-gateway"),
            "Terminating gateways can't reach a service that has a `ca_file` but no `cert_file`.",
            "release notes 2.0.2 (23679)",
            affectsCluster: t => HasLinkedService(t, s => s.Has("ca_file") && !s.Has("cert_file"))
        ),
    ];

    /// <summary>Whether a gateway is configured to resolve all host names of a service.</summary>
    public static bool UsesStrictDns(Topology topology) =>
        HasEntry(topology, "proxy-defaults", e => IsStrictDns(e.In("config").Map))
            && HasGateway(topology, "mesh-gateway", "terminating-gateway")
        || topology.DistinctAgents.SelectMany(a => ServicesOf(a)).Any(s => IsStrictDns(s.Map("proxy").Map("config")));

    private static bool IsStrictDns(MapValue config) =>
        string.Equals(config.Text("envoy_dns_discovery_type"), "strict_dns", StringComparison.OrdinalIgnoreCase);
}
