using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of API gateways.</summary>
internal static class ApiGatewayIssues
{
    private const string RoutingGate = "api-gateway-upstream-routing";

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.15.0",
            "1.15.1",
            "an http-route entry whose weights are no whole hundredths of a percent",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "Envoy rejects an http-route if the weights of its services don't give exact percentages, such as 1 and 2.",
            "CHANGELOG 1.15.1 (16531, 16512)",
            affectsCluster: t => HasEntry(t, "http-route", e => e.Items("rules").Any(HasUnevenWeights)),
            workaround: "Use weights that add up to 100."
        ),
        new(
            "1.15.0",
            "1.18.7+ent, 1.19.5+ent, 1.20.3",
            "an api-gateway entry with TLS versions or cipher suites for a listener",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways ignore the TLS versions and cipher suites of a listener.",
            "CHANGELOG 1.20.3 (21984)",
            affectsCluster: t =>
                HasEntry(t, "api-gateway", e =>
                    e.Items("listeners").Any(l => l.In("tls").Count("min_version", "max_version", "cipher_suites") > 0)
                )
        ),
        new(
            "1.15.0",
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "an http-route entry that replaces a path prefix with `/`",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways that replace a path prefix with `/` send paths that begin with two slashes.",
            "CHANGELOG 1.22.1 (23035)",
            affectsCluster: t =>
                HasEntry(t, "http-route", e =>
                    e.Items("rules").Any(r => r.In("filters").In("url_rewrite").Text("path") == "/")
                )
        ),
        new(
            "1.15.0",
            "1.15.3",
            "an http-route entry for a service that a service-resolver redirects",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways can't reach a service that a service-resolver redirects.",
            "CHANGELOG 1.15.3 (17055)",
            affectsCluster: t => HasRedirectedRoute(t, "service"),
            workaround: "Name the target of the redirect in the route."
        ),
        new(
            "1.15.0",
            "1.15.4",
            "an http-route entry for a service that a service-resolver redirects to a peer",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways get no routes if a route leads only to a service of a peer.",
            "CHANGELOG 1.15.4 (17609)",
            affectsCluster: t => HasRedirectedRoute(t, "peer")
        ),
        new(
            "1.15.0",
            "2.0.4",
            "an http-route entry for a service whose service-resolver has `failover`",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "Envoy can crash when it starts as an API gateway, if a route leads to a service with `failover`.",
            "release notes 2.0.4 (23892)",
            affectsCluster: t => HasRouteToResolver(t, r => r.Has("failover"))
        ),
        new(
            "1.15.0",
            "1.15.5, 1.16.1",
            "an API gateway",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "`consul connect envoy -register` gives an API gateway a health check that always fails.",
            "CHANGELOG 1.16.1 (18011)",
            affectsCluster: t => HasGateway(t, "api-gateway"),
            workaround: "Define the gateway as a service of its agent, and start Envoy without `-register`."
        ),
        new(
            "1.15.0",
            "1.16.3",
            "several http-route entries with `hostnames`",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways don't match all host names if several routes share a listener.",
            "CHANGELOG 1.16.3 (19120), which names no first release",
            affectsCluster: t =>
                t.AllConfigEntries.Count(e => e.Kind == "http-route" && new EntryFields(e.Body).Has("hostnames")) > 1
        ),
        new(
            "1.15.0",
            "1.18.22+ent, 1.21.12+ent, 1.22.6",
            "an http-route entry with `weight: 0`",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways treat `weight: 0` as 1, so the service still gets requests.",
            "CHANGELOG 1.22.6 (23216); agent/structs/config_entry_routes.go",
            affectsCluster: t =>
                HasEntry(t, "http-route", e => e.Items("rules").SelectMany(Services).Any(s => s.Text("weight") == "0")),
            workaround: "Remove the service from the rule."
        ),
        new(
            "1.15.0",
            "2.0.0",
            "an http-route entry for a service whose service-router leads to a subset",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways ignore the subsets in the service-router of a route's service.",
            "CHANGELOG 2.0.0 (23294); agent/consul/discoverychain/gateway.go",
            affectsCluster: t => HasRouteToRouter(t, LeadsToSubset)
        ),
        new(
            "1.15.4",
            "1.21.14+ent, 1.22.8+ent, 2.0.0",
            "an http-route entry for a service that a service-resolver redirects to a peer, with `mesh_gateway.mode: "
                + "local`",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways ignore `mesh_gateway.mode`, and call the mesh gateway of a peer directly.",
            "CHANGELOG 2.0.0 (23454); agent/proxycfg/api_gateway.go",
            affectsCluster: t => HasRedirectedRoute(t, "peer") && HasGatewayMode(t, "local")
        ),
        new(
            "1.19.0",
            "1.21.11+ent, 1.22.5",
            "an api-gateway entry with several file-system-certificates for a listener",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "Envoy rejects a listener that has several certificates from files.",
            "CHANGELOG 1.22.5 (23212)",
            affectsCluster: t => HasEntry(t, "api-gateway", e => e.Items("listeners").Any(HasSeveralFileCertificates))
        ),
        new(
            "2.0.0",
            "2.0.3",
            "an http-route entry, and a service-router entry that leads to another service",
            (a, d) => StandsForGateway(a, d, "api-gateway"),
            "API gateways answer with 503 if the target of a route has a service-router that forwards to other "
                + "services.",
            "release notes 2.0.3 (23793)",
            affectsCluster: t =>
                HasEntry(t, "http-route", _ => true) && HasEntry(t, "service-router", LeadsToAnotherService)
        ),
        new(
            "2.1.0",
            null,
            "an http-route entry for a service with a service-router or with subsets, unless "
                + "`feature_gates.bootstrap` has the gate",
            (a, d) => StandsForGateway(a, d, "api-gateway") && !d.Servers.Any(EnablesRouting),
            "API gateways ignore the service-router and the subsets of a route's service, unless the feature gate "
                + $"`{RoutingGate}` is on. It is off by default.",
            "read in the release notes 2.1.0 (23294). In agent/featuregate of a development version, the gate works "
                + "only for gateways without a client agent",
            affectsCluster: t => HasRouteToRouter(t, _ => true) || HasRouteToResolver(t, r => r.Has("subsets")),
            workaround: $"Run `consul operator feature set {RoutingGate} enabled`, and test your routes. Also turn "
                + "the gate on in the servers' `feature_gates.bootstrap`, which Consul reads only once."
        ),
    ];

    private static bool HasRedirectedRoute(Topology topology, string target) =>
        HasRouteToResolver(topology, r => r.In("redirect").Has(target));

    private static bool HasRouteToResolver(Topology topology, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "http-route", e =>
            e.Items("rules").SelectMany(Services).Any(s => HasResolver(topology, s, affects))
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

    private static bool LeadsToAnotherService(EntryFields router) =>
        router
            .Items("routes")
            .Any(r => r.In("destination").Text("service") is { Length: > 0 } to && to != router.Text("name"));

    private static bool EnablesRouting(Agent server) =>
        server.Config.Map("feature_gates").Map("bootstrap").Flag(RoutingGate) is true;

    private static bool LeadsToSubset(EntryFields router) =>
        router.Items("routes").Any(r => r.In("destination").Has("service_subset"));

    private static bool HasRouteToRouter(Topology topology, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "service-router", router =>
            affects(router)
            && HasEntry(topology, "http-route", e =>
                e.Items("rules").SelectMany(Services).Any(s => s.Text("name") == router.Text("name"))
            )
        );
}
