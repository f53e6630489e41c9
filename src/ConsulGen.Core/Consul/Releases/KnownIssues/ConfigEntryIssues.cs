using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Keys;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Consul.Releases.KnownIssues;

/// <summary>Bugs that need a certain configuration entry.</summary>
internal static class ConfigEntryIssues
{
    private const string PrefixKey = "path_prefix";

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.5.0",
            "1.7.4",
            "upstreams, where `proxy-defaults` sets a protocol",
            (a, _) =>
                a.Config.Flag("enable_central_service_config") is true
                && AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
            "Proxies use tcp for upstreams, and ignore the protocol in `proxy-defaults`.",
            "CHANGELOG 1.7.4 (7938)"
        )
        {
            AffectsCluster = t => Has(t, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp")),
            Workaround = "Set `protocol` in the `service-defaults` of each upstream.",
        },
        new(
            "1.6.0",
            "1.7.1",
            "a route with `retry_on_connect_failure` and `retry_on_status_codes`",
            (a, _) => a.Mesh.HasServices,
            "Proxies don't retry failed connections if the route also retries status codes.",
            "CHANGELOG 1.7.1 (7280); agent/xds/routes.go"
        )
        {
            AffectsCluster = t =>
                HasDestination(t, d => d.Has("retry_on_connect_failure") && d.Has("retry_on_status_codes")),
        },
        new(
            "1.8.0",
            "1.8.1",
            "a service of kind ingress-gateway, where `proxy-defaults` sets `envoy_prometheus_bind_addr`",
            (a, _) => IsGateway(a, "ingress-gateway"),
            "Envoy doesn't start as an ingress gateway, because Consul generates a duplicate cluster in Envoy's "
                + "configuration.",
            "CHANGELOG 1.8.1 (8371)"
        )
        {
            AffectsCluster = t => Has(t, "proxy-defaults", e => e.In("config").Has("envoy_prometheus_bind_addr")),
        },
        new(
            "1.8.0",
            "1.8.1",
            "an ingress-gateway entry with `hosts` that lack the listener's port, other than 80 or 443",
            (a, _) => IsGateway(a, "ingress-gateway"),
            "Ingress gateways answer 404 if the Host header contains the listener's port.",
            "CHANGELOG 1.8.1 (8190); issue 8045"
        )
        {
            AffectsCluster = t => Has(t, "ingress-gateway", e => e.Items("listeners").Any(HasHostsWithoutPort)),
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
            AffectsCluster = t => Has(t, "ingress-gateway", e => e.Items("listeners").Any(HasNamedHttpService)),
        },
        new(
            "1.8.0",
            "1.9.17, 1.10.10, 1.11.5",
            "a terminating-gateway entry with `ca_file` and `sni`",
            (a, _) => IsGateway(a, "terminating-gateway"),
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
            (a, _) => IsGateway(a, "terminating-gateway"),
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
            (a, _) => IsGateway(a, "ingress-gateway", "terminating-gateway"),
            "Gateways with the service name `*` also offer services that they can't reach. Ingress gateways offer "
                + "services without a proxy. Terminating gateways offer services with a proxy.",
            "CHANGELOG 1.12.4 (13958)"
        )
        {
            AffectsCluster = t =>
                HasLinkedService(t, s => s.Text("name") == "*")
                || Has(t, "ingress-gateway", e =>
                    e.Items("listeners").SelectMany(Services).Any(s => s.Text("name") == "*")
                ),
            Workaround = "List the services by name.",
        },
        new(
            "1.9.0",
            "1.9.8, 1.10.1",
            "a service-intentions entry whose permissions only deny, with `acl.default_policy: deny`",
            (a, _) => a.Acl.DeniesByDefault,
            "If an intention has only `deny` permissions, proxies allow every request from its source "
                + "(CVE-2021-36213).",
            "CHANGELOG 1.10.1 (10619)"
        )
        {
            AffectsCluster = t =>
                HasPermissions(t, all => all.Count > 0 && all.TrueForAll(p => p.Text("action") == "deny")),
        },
        new(
            "1.9.0",
            "1.15.15+ent, 1.18.5+ent, 1.19.3+ent, 1.20.1",
            "a service-intentions entry with permissions for paths or headers",
            (a, _) => a.Mesh.HasServices,
            "Callers can bypass intentions for paths and headers by spelling the path or header differently "
                + "(CVE-2024-10005, CVE-2024-10006).",
            "CHANGELOG 1.20.1 (21816)"
        )
        {
            AffectsCluster = HasPermissionsForRequests,
        },
        new(
            "1.9.0",
            "1.21.14+ent, 1.22.8+ent, 2.0.0",
            "a service of kind api-gateway or terminating-gateway, and a service-intentions entry with permissions for "
                + "paths",
            (a, _) => IsGateway(a, "api-gateway", "terminating-gateway"),
            "Requests through API and terminating gateways can bypass intentions by spelling the path differently "
                + "(CVE-2024-10005).",
            "CHANGELOG 2.0.0 (23534)"
        )
        {
            AffectsCluster = HasPermissionsForRequests,
        },
        new(
            "1.10.0",
            "1.10.9, 1.11.4",
            "transparent proxies, and a route with `num_retries`",
            (a, _) => a.Mesh.HasServices,
            "Transparent proxies don't retry requests as their routes say.",
            "CHANGELOG 1.11.4 (12385)"
        )
        {
            AffectsCluster = t => HasDestination(t, d => d.Has("num_retries")) && HasTransparentProxies(t),
        },
        new(
            "1.10.0",
            "1.12.6, 1.13.3",
            "transparent proxies with upstreams, and a service-resolver entry with `redirect`",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
            "Transparent proxies can fail to open the port of an upstream that a service-resolver redirects.",
            "CHANGELOG 1.13.3 (14751); agent/proxycfg/connect_proxy.go"
        )
        {
            AffectsCluster = t => Has(t, "service-resolver", e => e.Has("redirect")) && HasTransparentProxies(t),
        },
        new(
            "1.10.0",
            "1.14.4",
            "transparent proxies, where `proxy-defaults` sets `mesh_gateway.mode`",
            (a, _) => a.Mesh.HasServices,
            "Transparent proxies can ignore `mesh_gateway.mode` of `proxy-defaults` for services that aren't "
                + "among their upstreams.",
            "CHANGELOG 1.14.4 (16000); agent/configentry/resolve.go"
        )
        {
            AffectsCluster = t => HasGatewayMode(t, "local", "remote") && HasTransparentProxies(t),
        },
        new(
            "1.10.0",
            "1.13.7, 1.14.5, 1.15.1",
            "streaming, and a service-resolver entry with `subsets` for a service of a terminating gateway",
            (a, _) => a.Mesh.HasServices && a.Streaming.UsesStreaming,
            "Proxies find no instances in a subset of a service behind a terminating gateway.",
            "CHANGELOG 1.15.1 (16499); agent/rpcclient/health/view.go"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => HasResolver(t, s, r => r.Has("subsets"))),
        },
        new(
            "1.14.0",
            "1.14.3",
            "a service-resolver entry that fails over to a peer, with `mesh_gateway.mode: local`",
            (a, _) => a.Mesh.HasServices,
            "Proxies bypass the local mesh gateway when they fail over to a peer.",
            "CHANGELOG 1.14.3 (15690)"
        )
        {
            AffectsCluster = t => Has(t, "service-resolver", FailsOverToPeer) && HasGatewayMode(t, "local"),
        },
        new(
            "1.14.0",
            "1.14.4",
            "a service-resolver entry that fails over to a peer, where `service-defaults` sets an HTTP "
                + "protocol",
            (a, _) => a.IsServer,
            "Servers can reject a failover to a peer with an error about inconsistent protocols.",
            "CHANGELOG 1.14.4 (15833); agent/consul/discoverychain/compile.go"
        )
        {
            AffectsCluster = t => Has(t, "service-resolver", e => FailsOverToPeer(e) && SetsHttp(t, e)),
        },
        new(
            "1.14.0",
            "1.15.7, 1.16.3",
            "an HTTP service of a terminating gateway that is exported to a peer",
            (a, _) => IsGateway(a, "mesh-gateway", "terminating-gateway"),
            "Peers can't reach an exported HTTP service behind a terminating gateway.",
            "CHANGELOG 1.16.3 (18959)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => IsExportedToPeer(t, s) && UsesHttp(t, s)),
        },
        new(
            "1.14.0",
            "1.15.12+ent, 1.16.8+ent, 1.17.5+ent, 1.18.2",
            "a TCP service of a terminating gateway that is exported to a peer",
            (a, _) => IsGateway(a, "mesh-gateway", "terminating-gateway"),
            "Peers can't reach an exported TCP service behind a terminating gateway.",
            "CHANGELOG 1.18.2 (19881)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => IsExportedToPeer(t, s) && !UsesHttp(t, s)),
        },
        new(
            "1.14.0",
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "a service-intentions entry with sources of the same name from several peers",
            (a, _) => a.Mesh.HasServices,
            "Proxies can deny calls that an intention allows, if services of several peers have the same name.",
            "CHANGELOG 1.22.1 (23049)"
        )
        {
            AffectsCluster = t => Has(t, "service-intentions", HasNamesakesInPeers),
        },
        new(
            "1.15.0",
            "1.15.1",
            "an http-route entry whose weights are no whole hundredths of a percent",
            (a, _) => IsGateway(a, "api-gateway"),
            "Envoy rejects an http-route if the weights of its services don't give exact percentages, such as 1 and 2.",
            "CHANGELOG 1.15.1 (16531, 16512)"
        )
        {
            AffectsCluster = t => Has(t, "http-route", e => e.Items("rules").Any(HasUnevenWeights)),
            Workaround = "Use weights that add up to 100.",
        },
        new(
            "1.15.0",
            "1.18.7+ent, 1.19.5+ent, 1.20.3",
            "an api-gateway entry with TLS versions or cipher suites for a listener",
            (a, _) => IsGateway(a, "api-gateway"),
            "API gateways ignore the TLS versions and cipher suites of a listener.",
            "CHANGELOG 1.20.3 (21984)"
        )
        {
            AffectsCluster = t =>
                Has(t, "api-gateway", e =>
                    e.Items("listeners").Any(l => l.In("tls").Count("min_version", "max_version", "cipher_suites") > 0)
                ),
        },
        new(
            "1.15.0",
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "an http-route entry that replaces a path prefix with `/`",
            (a, _) => IsGateway(a, "api-gateway"),
            "API gateways that replace a path prefix with `/` send paths that begin with two slashes.",
            "CHANGELOG 1.22.1 (23035)"
        )
        {
            AffectsCluster = t =>
                Has(t, "http-route", e =>
                    e.Items("rules").Any(r => r.In("filters").In("url_rewrite").Text("path") == "/")
                ),
        },
        new(
            "1.15.0",
            "1.15.3",
            "an http-route entry for a service that a service-resolver redirects",
            (a, _) => IsGateway(a, "api-gateway"),
            "API gateways can't reach a service that a service-resolver redirects.",
            "CHANGELOG 1.15.3 (17055)"
        )
        {
            AffectsCluster = t => HasRedirectedRoute(t, "service"),
            Workaround = "Name the target of the redirect in the route.",
        },
        new(
            "1.15.0",
            "1.15.4",
            "an http-route entry for a service that a service-resolver redirects to a peer",
            (a, _) => IsGateway(a, "api-gateway"),
            "API gateways get no routes if a route leads only to a service of a peer.",
            "CHANGELOG 1.15.4 (17609)"
        )
        {
            AffectsCluster = t => HasRedirectedRoute(t, "peer"),
        },
        new(
            "1.15.0",
            "2.0.4",
            "an http-route entry for a service whose service-resolver has `failover`",
            (a, _) => IsGateway(a, "api-gateway"),
            "Envoy can crash when it starts as an API gateway, if a route leads to a service with `failover`.",
            "release notes 2.0.4 (23892)"
        )
        {
            AffectsCluster = t => HasRouteToResolver(t, r => r.Has("failover")),
        },
        new(
            "1.15.8, 1.16.4, 1.17.1",
            "1.15.10, 1.16.6, 1.17.3",
            "`proxy-defaults` with a protocol, and a service-router or service-splitter entry",
            (a, _) => a.IsServer,
            "Servers reject every change to an existing `proxy-defaults` entry.",
            "CHANGELOG 1.17.3 (20481)"
        )
        {
            AffectsCluster = t =>
                Has(t, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp"))
                && (Has(t, "service-router", _ => true) || Has(t, "service-splitter", _ => true)),
            Workaround = "Set the protocol in `service-defaults` instead.",
        },
        new(
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "1.21.13+ent, 1.22.7",
            "a route that matches a path prefix, without a rewrite",
            (a, _) => a.Mesh.HasServices,
            "Proxies remove the path prefix that a route matches, so services get wrong paths.",
            "CHANGELOG 1.22.7 (23390); agent/xds/routes.go of both"
        )
        {
            AffectsCluster = LosesPathPrefix,
            Workaround = "Set `prefix_rewrite` to the prefix that the route matches.",
        },
        new(
            "1.19.0",
            "1.21.11+ent, 1.22.5",
            "an api-gateway entry with several file-system-certificates for a listener",
            (a, _) => IsGateway(a, "api-gateway"),
            "Envoy rejects a listener that has several certificates from files.",
            "CHANGELOG 1.22.5 (23212)"
        )
        {
            AffectsCluster = t => Has(t, "api-gateway", e => e.Items("listeners").Any(HasSeveralFileCertificates)),
        },
        new(
            "2.0.0",
            "2.0.2",
            "a terminating-gateway entry with `ca_file` and no `cert_file`",
            (a, _) => IsGateway(a, "terminating-gateway"),
            "Terminating gateways can't reach a service that has a `ca_file` but no `cert_file`.",
            "release notes 2.0.2 (23679)"
        )
        {
            AffectsCluster = t => HasLinkedService(t, s => s.Has("ca_file") && !s.Has("cert_file")),
        },
        new(
            "2.0.0",
            "2.0.3",
            "an http-route entry, and a service-router entry that leads to another service",
            (a, _) => IsGateway(a, "api-gateway"),
            "API gateways answer with 503 if the target of a route has a service-router that forwards to other "
                + "services.",
            "release notes 2.0.3 (23793)"
        )
        {
            AffectsCluster = t => Has(t, "http-route", _ => true) && Has(t, "service-router", LeadsToAnotherService),
        },
    ];

    public static bool Has(Topology topology, string kind, Func<EntryFields, bool> affects) =>
        topology.AllConfigEntries.Any(e => e.Kind == kind && affects(new EntryFields(e.Body)));

    private static bool IsGateway(Agent agent, params ReadOnlySpan<string> kinds)
    {
        foreach (var service in AgentDefinitions.FromAgent(agent).Services)
            if (service["kind"] is ScalarValue { Text: var kind } && kinds.Contains(kind))
                return true;
        return false;
    }

    private static IEnumerable<EntryFields> Services(EntryFields parent) => parent.Items("services");

    private static bool HasLinkedService(Topology topology, Func<EntryFields, bool> affects) =>
        Has(topology, "terminating-gateway", e => Services(e).Any(affects));

    private static bool HasDestination(Topology topology, Func<EntryFields, bool> affects) =>
        Has(topology, "service-router", e => e.Items("routes").Any(r => affects(r.In("destination"))));

    private static bool HasResolver(Topology topology, EntryFields service, Func<EntryFields, bool> affects) =>
        Has(topology, "service-resolver", e => e.Text("name") == service.Text("name") && affects(e));

    private static bool HasRedirectedRoute(Topology topology, string target) =>
        HasRouteToResolver(topology, r => r.In("redirect").Has(target));

    private static bool HasRouteToResolver(Topology topology, Func<EntryFields, bool> affects) =>
        Has(topology, "http-route", e =>
            e.Items("rules").SelectMany(Services).Any(s => HasResolver(topology, s, affects))
        );

    private static bool HasGatewayMode(Topology topology, params string[] modes) =>
        Has(topology, "proxy-defaults", e => modes.Contains(e.In("mesh_gateway").Text("mode")));

    public static bool HasTransparentProxies(Topology topology) =>
        Has(topology, "proxy-defaults", e => e.Text("mode") == "transparent")
        || Has(topology, "service-defaults", e => e.Text("mode") == "transparent")
        || topology.DistinctAgents.Any(a => a.Services.Any(s => DefinitionKeys.IsTransparentProxy(s.Definition)));

    private static bool FailsOverToPeer(EntryFields resolver) =>
        resolver
            .In("failover")
            .Map.Entries.Any(f => f.Value is MapValue map && new EntryFields(map).Items("targets").Any(IsPeer));

    private static bool IsExportedToPeer(Topology topology, EntryFields service) =>
        Has(topology, "exported-services", e =>
            Services(e).Any(s => s.Text("name") == service.Text("name") && s.Items("consumers").Any(IsPeer))
        );

    private static bool HasNamesakesInPeers(EntryFields intentions) =>
        intentions
            .Items("sources")
            .Where(IsPeer)
            .GroupBy(s => s.Text("name"), s => s.Text("peer"), StringComparer.Ordinal)
            .Any(peers => peers.Distinct(StringComparer.Ordinal).Skip(1).Any());

    private static bool IsPeer(EntryFields target) => target.Has("peer");

    /// <summary>service-defaults replace the protocol of proxy-defaults, even if they set none.</summary>
    private static bool UsesHttp(Topology topology, EntryFields service) =>
        Has(topology, "service-defaults", e => e.Text("name") == service.Text("name"))
            ? SetsHttp(topology, service)
            : Has(topology, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp"));

    private static bool SetsHttp(Topology topology, EntryFields service) =>
        Has(topology, "service-defaults", e =>
            e.Text("name") == service.Text("name") && e.Text("protocol") is not ("" or "tcp")
        );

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
        Has(topology, "service-defaults", e => e.Text("name") == service && e.Has("protocol"))
            ? Has(topology, "service-defaults", e => e.Text("name") == service && IsHttp2(e))
            : Has(topology, "proxy-defaults", e => IsHttp2(e.In("config")));

    private static bool IsHttp2(EntryFields defaults) => defaults.Text("protocol") is "http2" or "grpc";

    private static bool HasPermissions(Topology topology, Func<List<EntryFields>, bool> affects) =>
        Has(topology, "service-intentions", e => e.Items("sources").Any(s => affects(s.Items("permissions").ToList())));

    private static bool HasPermissionsForRequests(Topology topology) =>
        HasPermissions(topology, all =>
            all.Exists(p => p.In("http").Count("path_exact", PrefixKey, "path_regex", "header") > 0)
        );

    /// <summary>Consul scales weights to a total of 10,000, and rounds them down.</summary>
    private static bool HasUnevenWeights(EntryFields rule)
    {
        var weights = Services(rule)
            .Select(s => int.TryParse(s.Text("weight"), CultureInfo.InvariantCulture, out var w) ? w : 1)
            .ToList();
        var total = weights.Sum();
        return total > 0 && weights.Exists(w => w * 10_000L % total != 0);
    }

    private static bool HasSeveralFileCertificates(EntryFields listener) =>
        listener.In("tls").Items("certificates").Count(c => c.Kind == "file-system-certificate") > 1;

    private static bool LosesPathPrefix(Topology topology) =>
        Has(topology, "service-router", e =>
            e.Items("routes")
                .Any(r =>
                    r.In("match").In("http").Text(PrefixKey) is not ("" or "/")
                    && r["destination"] is not null
                    && !r.In("destination").Has("prefix_rewrite")
                )
        )
        || Has(topology, "http-route", e =>
            e.Items("rules")
                .Any(r =>
                    !r.In("filters").In("url_rewrite").Has("path")
                    && r.Items("matches")
                        .Any(m =>
                            m.In("path").Text("match") == "prefix" && m.In("path").Text("value") is not ("" or "/")
                        )
                )
        );

    private static bool LeadsToAnotherService(EntryFields router) =>
        router
            .Items("routes")
            .Any(r => r.In("destination").Text("service") is { Length: > 0 } to && to != router.Text("name"));
}
