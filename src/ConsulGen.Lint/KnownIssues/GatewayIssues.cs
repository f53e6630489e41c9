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
            "1.7.1",
            "mesh gateways, and a service-resolver entry with `default_subset`",
            (a, d) => RunsGateway(a, d, "mesh-gateway"),
            "Mesh gateways ignore `default_subset`, and send calls to all instances of the service.",
            "CHANGELOG 1.7.1 (7294); agent/xds/endpoints.go"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "service-resolver", e => e.Has("default_subset")) && HasGateway(t, "mesh-gateway"),
        },
        new(
            "1.6.0",
            "1.7.13, 1.8.9, 1.9.4",
            "mesh gateways in three or more datacenters",
            (a, d) => RunsGateway(a, d, "mesh-gateway"),
            "Mesh gateways keep replacing their listener, which closes long connections between datacenters.",
            "CHANGELOG 1.9.4 (9651)"
        )
        {
            AffectsCluster = t => IsFederated(t) && t.Datacenters.Length > 2 && HasGateway(t, "mesh-gateway"),
        },
        new(
            "1.6.0",
            "2.0.0",
            "a mesh gateway with a host name as its WAN address, and `mesh_gateway.mode: remote`",
            (a, d) => RunsProxies(a, d),
            "With `mesh_gateway.mode: remote`, Envoy rejects a mesh gateway whose WAN address is a host name: "
                + "\"malformed IP address\".",
            "CHANGELOG 2.0.0 (23543); agent/xds/clusters.go"
        )
        {
            AffectsCluster = t => HasGatewayMode(t, "remote") && HasMeshGatewayWithHostName(t),
            Workaround = "Use the gateway's IP address. Or set `mesh_gateway.mode: local`, which resolves host names "
                + "in Consul 1.8 and later.",
        },
        new(
            "1.7.0",
            "1.7.3",
            "mesh gateways",
            (a, d) => RunsGateway(a, d, "mesh-gateway"),
            "Mesh gateways can stop following the instances of services when the list of services changes.",
            "CHANGELOG 1.7.3 (7575); agent/proxycfg/state.go"
        )
        {
            AffectsCluster = t => HasGateway(t, "mesh-gateway"),
        },
        new(
            "1.8.0",
            "1.9.15, 1.10.8, 1.11.3",
            "a service of kind ingress-gateway",
            (a, d) => RunsGateway(a, d, "ingress-gateway"),
            "Servers crash if an ingress gateway routes a service back to the gateway itself (CVE-2022-24687).",
            "CHANGELOG 1.11.3 (12277); advisory GHSA-hj93-5fg3-3chr"
        )
        {
            AffectsCluster = t => HasGateway(t, "ingress-gateway"),
        },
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
            "1.8.1",
            "a service of kind mesh-gateway or terminating-gateway",
            (a, d) => RunsGateway(a, d, "mesh-gateway", "terminating-gateway"),
            "Agents can crash if a gateway routes to a host name that has no healthy instance.",
            "CHANGELOG 1.8.1 (8158)"
        )
        {
            AffectsCluster = t => HasGateway(t, "mesh-gateway", "terminating-gateway"),
        },
        new(
            "1.8.0",
            "1.8.9, 1.9.3",
            "servers that reach their primary datacenter through mesh gateways",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways && !a.Acl.IsInPrimary,
            "After a restart, servers connect directly to the primary datacenter instead of through their own mesh "
                + "gateways.",
            "CHANGELOG 1.9.3 (9366, 9528)"
        ),
        new(
            "1.8.0",
            "1.8.17, 1.9.11, 1.10.4",
            "servers with `connect.enable_mesh_gateway_wan_federation`",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways,
            "If a mesh gateway gets another address, other datacenters can't connect to it again.",
            "CHANGELOG 1.10.4 (11522)"
        )
        {
            Workaround = "Restart the agents of the mesh gateways in the other datacenters.",
        },
        new(
            "1.8.0",
            "1.8.1",
            "a service of kind ingress-gateway, where `proxy-defaults` sets `envoy_prometheus_bind_addr`",
            (a, d) => RunsGateway(a, d, "ingress-gateway"),
            "Envoy doesn't start as an ingress gateway, because Consul generates a duplicate cluster in Envoy's "
                + "configuration.",
            "CHANGELOG 1.8.1 (8371)"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "proxy-defaults", e => e.In("config").Has("envoy_prometheus_bind_addr"))
                && HasGateway(t, "ingress-gateway"),
        },
        new(
            "1.8.0",
            "1.8.1",
            "an ingress-gateway entry with `hosts` that lack the listener's port, other than 80 or 443",
            (a, d) => RunsGateway(a, d, "ingress-gateway"),
            "Ingress gateways answer 404 if the Host header contains the listener's port.",
            "CHANGELOG 1.8.1 (8190); issue 8045"
        )
        {
            AffectsCluster = t => HasEntry(t, "ingress-gateway", e => e.Items("listeners").Any(HasHostsWithoutPort)),
            Workaround = "Add each name to `hosts` with the port too.",
        },
        new(
            "1.8.0",
            "1.9.16, 1.10.9, 1.11.4",
            "servers whose primary is another datacenter, and an ingress-gateway entry for a named HTTP service",
            (a, _) => a.IsServer && !a.Acl.IsInPrimary,
            "Secondary datacenters can stop copying configuration entries, because they apply an ingress gateway "
                + "before the protocol of its services.",
            "CHANGELOG 1.11.4 (12307); issue 9319; agent/consul/config_replication.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "ingress-gateway", e => e.Items("listeners").Any(HasNamedHttpService)),
        },
        new(
            "1.8.0",
            "1.9.17, 1.10.10, 1.11.5",
            "a terminating-gateway entry with `ca_file` and `sni`",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways accept any certificate that the CA signed, because they don't compare the "
                + "certificate's names with `sni`.",
            "CHANGELOG 1.11.5 (12672); agent/xds/clusters.go"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => s.Has("ca_file") && s.Has("sni")),
        },
        new(
            "1.8.0",
            "1.11.7, 1.12.3",
            "a terminating-gateway entry for services with the protocol http2 or grpc",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways wrongly use HTTP/1.1 for services with the protocol http2 or grpc.",
            "CHANGELOG 1.12.3 (13699); agent/xds/clusters.go"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => UsesHttp2(t, s.Text("name"))),
        },
        new(
            "1.8.0",
            "1.11.8, 1.12.4, 1.13.0",
            "an ingress-gateway or terminating-gateway entry for the service `*`",
            (a, d) => RunsGateway(a, d, "ingress-gateway", "terminating-gateway"),
            "Gateways with the service name `*` also offer services that they can't reach. Ingress gateways offer "
                + "services without a proxy. Terminating gateways offer services with a proxy.",
            "CHANGELOG 1.12.4 (13958)"
        )
        {
            AffectsCluster = t =>
                HasLinkedService(t, s => s.Text("name") == "*")
                || HasEntry(t, "ingress-gateway", e =>
                    e.Items("listeners").SelectMany(Services).Any(s => s.Text("name") == "*")
                ),
            Workaround = "List the services by name.",
        },
        new(
            "1.8.0",
            "1.8.9, 1.9.4",
            "a terminating-gateway entry with several services",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways keep replacing their listener, which closes long connections.",
            "CHANGELOG 1.9.4 (9651)"
        )
        {
            AffectsCluster = t => HasEntry(t, "terminating-gateway", e => Services(e).Skip(1).Any()),
        },
        new(
            "1.8.0",
            "1.9.5",
            "a terminating-gateway entry for an HTTP service with `sni` or a host name",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways pass on the caller's Host header, which external services that share an address "
                + "reject.",
            "CHANGELOG 1.9.5 (9042)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => UsesHttp(t, s) && (s.Has("sni") || HasHostName(t, s))),
            Workaround = "Let callers send the external service's name in the Host header.",
        },
        new(
            "1.8.0",
            "1.15.15+ent, 1.18.5+ent, 1.19.3+ent, 1.20.1",
            "a gateway with `envoy_dns_discovery_type: STRICT_DNS`",
            (a, d) => RunsGateway(a, d, "mesh-gateway", "terminating-gateway"),
            "Gateways call only one instance of a service whose instances have different host names, even with "
                + "`STRICT_DNS`.",
            "CHANGELOG 1.20.1 (21655); agent/xds/clusters.go"
        )
        {
            AffectsCluster = UsesStrictDns,
        },
        new(
            "1.8.0",
            "1.14.9, 1.15.5, 1.16.1",
            "an ingress-gateway entry with an HTTP listener",
            (a, d) => RunsGateway(a, d, "ingress-gateway"),
            "HTTP listeners of gateways and proxies reject WebSocket connections.",
            "CHANGELOG 1.16.1 (18150)"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "ingress-gateway", e => e.Items("listeners").Any(l => l.Text("protocol") == "http")),
            Workaround = "Use the protocol tcp for services with WebSockets.",
        },
        new(
            "1.9.0",
            "1.21.14+ent, 1.22.8+ent, 2.0.0",
            "a service of kind api-gateway or terminating-gateway, and a service-intentions entry with permissions for "
                + "paths",
            (a, d) => RunsGateway(a, d, "api-gateway", "terminating-gateway"),
            "Requests through API and terminating gateways can bypass intentions by spelling the path differently "
                + "(CVE-2024-10005).",
            "CHANGELOG 2.0.0 (23534)"
        )
        {
            AffectsCluster = t => HasPermissionsForRequests(t) && HasGateway(t, "api-gateway", "terminating-gateway"),
            NeedsAttacker = true,
        },
        new(
            "1.10.0",
            "1.13.7, 1.14.5, 1.15.1",
            "streaming, and a service-resolver entry with `subsets` for a service of a terminating gateway",
            (a, d) => RunsProxies(a, d) && a.Streaming.UsesStreaming,
            "Proxies find no instances in a subset of a service behind a terminating gateway.",
            "CHANGELOG 1.15.1 (16499); agent/rpcclient/health/view.go"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => HasResolver(t, s, r => r.Has("subsets"))),
        },
        new(
            "1.10.0",
            "1.11.8, 1.12.4, 1.13.0",
            "an ingress gateway",
            (a, d) => RunsGateway(a, d, "ingress-gateway"),
            "The agent of an ingress gateway uses more memory each time that the gateway's services change, until you "
                + "restart it.",
            "CHANGELOG 1.12.4 (13847); agent/proxycfg/upstreams.go"
        )
        {
            AffectsCluster = t => HasGateway(t, "ingress-gateway"),
        },
        new(
            "1.10.0",
            "1.11.2",
            "transparent proxies, and a terminating-gateway entry",
            (a, d) => RunsProxies(a, d),
            "Transparent proxies can't reach services behind a terminating gateway at their virtual address.",
            "CHANGELOG 1.11.2 (12049)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, _ => true) && HasTransparentProxies(t),
            Workaround = "Add these services to `upstreams`.",
        },
        new(
            "1.14.7",
            "1.14.8",
            "a service of kind ingress-gateway, mesh-gateway or terminating-gateway",
            (a, d) => RunsGateway(a, d, "ingress-gateway", "mesh-gateway", "terminating-gateway"),
            "Gateways get an error from Consul while they have no configuration entry.",
            "CHANGELOG 1.14.8 (17541)"
        )
        {
            AffectsCluster = t => HasGateway(t, "ingress-gateway", "mesh-gateway", "terminating-gateway"),
        },
        new(
            "1.16.5, 1.17.2",
            "1.16.6, 1.17.3",
            "a service of kind terminating-gateway",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways check certificate names too strictly, and reject services outside the mesh.",
            GeneralIssues.Docs + " (20360)"
        )
        {
            AffectsCluster = t => HasGateway(t, "terminating-gateway"),
        },
        new(
            "1.22.0",
            "1.22.1",
            "gateways",
            (a, d) => RunsGateway(a, d, AllGateways),
            "`consul connect envoy -register` can crash when it registers a gateway.",
            "github.com/hashicorp/consul pull request 23021; command/connect/envoy/envoy.go"
        )
        {
            AffectsCluster = t => HasGateway(t, AllGateways),
            Workaround = "Define the gateway as a service of its agent, and start Envoy without `-register`.",
        },
        new(
            "2.0.0",
            "2.0.2",
            "a terminating-gateway entry with `ca_file` and no `cert_file`",
            (a, d) => RunsGateway(a, d, "terminating-gateway"),
            "Terminating gateways can't reach a service that has a `ca_file` but no `cert_file`.",
            "release notes 2.0.2 (23679)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => s.Has("ca_file") && !s.Has("cert_file")),
        },
    ];

    /// <summary>HTTP clients leave only the default ports out of the Host header.</summary>
    private static bool HasHostsWithoutPort(EntryFields listener) =>
        listener.Text("port") is not ("80" or "443")
        && Services(listener)
            .Any(s =>
                s["hosts"] is ListValue { Items.IsEmpty: false } hosts
                && !hosts.Items.OfType<ScalarValue>().Any(h => h.Text.Contains(':', StringComparison.Ordinal))
            );

    private static bool HasNamedHttpService(EntryFields listener) =>
        listener.Text("protocol") is not ("" or "tcp") && Services(listener).Any(s => s.Text("name") != "*");

    private static bool UsesHttp2(Topology topology, string service) =>
        HasEntry(topology, "service-defaults", e => e.Text("name") == service && e.Has("protocol"))
            ? HasEntry(topology, "service-defaults", e => e.Text("name") == service && IsHttp2(e))
            : HasEntry(topology, "proxy-defaults", e => IsHttp2(e.In("config")));

    private static bool IsHttp2(EntryFields defaults) => defaults.Text("protocol") is "http2" or "grpc";

    /// <summary>Whether a gateway is configured to resolve all host names of a service.</summary>
    public static bool UsesStrictDns(Topology topology) =>
        HasEntry(topology, "proxy-defaults", e => IsStrictDns(e.In("config").Map))
            && HasGateway(topology, "mesh-gateway", "terminating-gateway")
        || topology.DistinctAgents.SelectMany(a => ServicesOf(a)).Any(s => IsStrictDns(s.Map("proxy").Map("config")));

    private static bool IsStrictDns(MapValue config) =>
        string.Equals(config.Text("envoy_dns_discovery_type"), "strict_dns", StringComparison.OrdinalIgnoreCase);
}
