using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of proxies that need a certain configuration entry.</summary>
internal static class ConfigEntryIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.5.0",
            "1.7.4",
            "upstreams, where `proxy-defaults` sets a protocol",
            (a, _) =>
                a.Config.Flag("enable_central_service_config") is true
                && UpstreamsOf(a).Any(),
            "Proxies use tcp for upstreams, and ignore the protocol in `proxy-defaults`.",
            "CHANGELOG 1.7.4 (7938)"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp")),
            Workaround = "Set `protocol` in the `service-defaults` of each upstream.",
        },
        new(
            "1.5.0",
            "1.14.0",
            "a service-defaults entry with the protocol grpc, and services with `connect.native`",
            RunsProxies,
            "Sidecars don't offer HTTP/2 in the TLS handshake, so gRPC callers without a proxy can fail with \"Failed "
                + "ALPN negotiation\".",
            "CHANGELOG 1.14.0 (14356); github.com/hashicorp/consul issues 11907 and 12106"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "service-defaults", e => e.Text("protocol") == "grpc")
                && t.DistinctAgents.Any(a => ServicesOf(a).Any(s => s.Map("connect").Flag("native") is true)),
        },
        new(
            "1.6.0",
            "1.7.1",
            "a route with `retry_on_connect_failure` and `retry_on_status_codes`",
            (a, d) => RunsProxies(a, d),
            "Proxies don't retry failed connections if the route also retries status codes.",
            "CHANGELOG 1.7.1 (7280); agent/xds/routes.go"
        )
        {
            AffectsCluster = t =>
                HasDestination(t, d => d.Has("retry_on_connect_failure") && d.Has("retry_on_status_codes")),
        },
        new(
            "1.6.0",
            "1.6.2",
            "a service-resolver entry for a TCP service",
            (a, d) => RunsProxies(a, d),
            "Proxies can't connect to a TCP upstream that has a service-resolver.",
            "CHANGELOG 1.6.2 (6623); agent/xds/listeners.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-resolver", e => !UsesHttp(t, e)),
        },
        new(
            "1.7.0",
            "1.8.11, 1.9.6",
            "upstreams, where `service-defaults` sets an HTTP protocol",
            (a, _) =>
                (a.Config.Flag("enable_central_service_config") ?? !a.Version.Has(Feature.CentralConfigIsOptIn))
                && UpstreamsOf(a).Any(),
            "If you add an upstream to a proxy, it can use tcp instead of the protocol in `service-defaults`, because "
                + "the agent reuses the settings for the old upstreams.",
            "CHANGELOG 1.9.6 (10240); agent/structs/config_entry.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-defaults", e => e.Text("protocol") is not ("" or "tcp")),
            Workaround = "Set `protocol` in the upstream's `config`, or restart the agent.",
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
            NeedsAttacker = true,
        },
        new(
            "1.9.0",
            "1.15.15+ent, 1.18.5+ent, 1.19.3+ent, 1.20.1",
            "a service-intentions entry with permissions for paths or headers",
            (a, d) => RunsProxies(a, d),
            "Callers can bypass intentions for paths and headers by spelling the path or header differently "
                + "(CVE-2024-10005, CVE-2024-10006).",
            "CHANGELOG 1.20.1 (21816)"
        )
        {
            AffectsCluster = HasPermissionsForRequests,
            NeedsAttacker = true,
        },
        new(
            "1.9.0",
            "1.10.11, 1.11.6, 1.12.1",
            "streaming, and a service-resolver entry with `subsets`",
            (a, d) => a.Streaming.UsesStreaming && RunsProxies(a, d),
            "An instance stays in a subset after you change its tags or metadata so that the filter no longer matches.",
            "CHANGELOG 1.12.1 (12640); agent/rpcclient/health/view.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-resolver", e => e.Has("subsets")),
            Workaround = "Set `use_streaming_backend: false`.",
        },
        new(
            "1.10.0",
            "1.10.9, 1.11.4",
            "transparent proxies, and a route with `num_retries`",
            (a, d) => RunsProxies(a, d),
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
            (a, _) => UpstreamsOf(a).Any(),
            "Transparent proxies can fail to open the port of an upstream that a service-resolver redirects.",
            "CHANGELOG 1.13.3 (14751); agent/proxycfg/connect_proxy.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-resolver", e => e.Has("redirect")) && HasTransparentProxies(t),
        },
        new(
            "1.10.0",
            "1.14.4",
            "transparent proxies, where `proxy-defaults` sets `mesh_gateway.mode`",
            (a, d) => RunsProxies(a, d),
            "Transparent proxies can ignore `mesh_gateway.mode` of `proxy-defaults` for services that aren't "
                + "among their upstreams.",
            "CHANGELOG 1.14.4 (16000); agent/configentry/resolve.go"
        )
        {
            AffectsCluster = t => HasGatewayMode(t, "local", "remote") && HasTransparentProxies(t),
        },
        new(
            "1.10.0",
            "1.10.4",
            "transparent proxies, and a service-defaults entry with `upstream_config.defaults`",
            (a, d) => RunsProxies(a, d),
            "With `upstream_config.defaults`, transparent proxies can send calls to a cluster named `*`, which doesn't "
                + "exist.",
            "CHANGELOG 1.10.4 (11245)"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "service-defaults", e => e.In("upstream_config").Has("defaults"))
                && HasTransparentProxies(t),
            Workaround = "Use `upstream_config.overrides` for each upstream.",
        },
        new(
            "1.10.0",
            "1.10.8, 1.11.3",
            "an entry with `transparent_proxy.dialed_directly`",
            (a, d) => RunsProxies(a, d),
            "With `dialed_directly`, proxies keep the addresses of removed instances. Calls can fail when another "
                + "service gets such an address.",
            "CHANGELOG 1.11.3 (12223)"
        )
        {
            AffectsCluster = t => HasDefaults(t, e => e.In("transparent_proxy").Text("dialed_directly") == "true"),
        },
        new(
            "1.10.0",
            "1.12.7, 1.13.4, 1.14.0",
            "a service-resolver entry with `subsets`",
            RunsProxies,
            "When a route or split gets a new target, proxies can answer 503 for up to 15 seconds.",
            "CHANGELOG 1.14.0 (15083); agent/xds/delta.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-resolver", e => e.Has("subsets")),
        },
        new(
            "1.13.0",
            "1.13.2",
            "a service-defaults entry with `max_inbound_connections`",
            (a, _) => a.IsServer,
            "Proxies ignore `max_inbound_connections` of `service-defaults`.",
            "github.com/hashicorp/consul pull requests 14072 and 14325"
        )
        {
            AffectsCluster = t => HasEntry(t, "service-defaults", e => e.Has("max_inbound_connections")),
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
                HasEntry(t, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp"))
                && (HasEntry(t, "service-router", _ => true) || HasEntry(t, "service-splitter", _ => true)),
            Workaround = "Set the protocol in `service-defaults` instead.",
        },
        new(
            "1.16.0",
            "1.16.1",
            "a jwt-provider entry with remote keys",
            RunsProxies,
            "Envoy can't fetch the keys of a JWT provider, because Consul gives it no cluster for their host.",
            "github.com/hashicorp/consul issue 17886 and pull request 17944"
        )
        {
            AffectsCluster = t => HasEntry(t, "jwt-provider", e => e.In("json_web_key_set").Has("remote")),
            Workaround = "Use local keys.",
        },
        new(
            "1.16.1",
            "1.18.5+ent, 1.19.3+ent, 1.20.0",
            "a jwt-provider entry with remote keys",
            (a, d) => RunsProxies(a, d),
            "Envoy fetches the keys of a JWT provider over IPv6 if their host has an IPv6 address. Without an IPv6 "
                + "route, it rejects every JWT.",
            "CHANGELOG 1.20.0 (21703); agent/xds/clusters.go"
        )
        {
            AffectsCluster = t => HasEntry(t, "jwt-provider", e => e.In("json_web_key_set").Has("remote")),
            Workaround = "Put the keys in `json_web_key_set.local`.",
        },
        new(
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "1.21.13+ent, 1.22.7",
            "a route that matches a path prefix, without a rewrite",
            (a, d) => RunsProxies(a, d),
            "Proxies remove the path prefix that a route matches, so services get wrong paths.",
            "CHANGELOG 1.22.7 (23390); agent/xds/routes.go of both"
        )
        {
            AffectsCluster = LosesPathPrefix,
            Workaround = "Set `prefix_rewrite` to the prefix that the route matches.",
        },
    ];

    private static bool HasDestination(Topology topology, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "service-router", e => e.Items("routes").Any(r => affects(r.In("destination"))));

    private static bool LosesPathPrefix(Topology topology) =>
        HasEntry(topology, "service-router", e =>
            e.Items("routes")
                .Any(r =>
                    r.In("match").In("http").Text("path_prefix") is not ("" or "/")
                    && r["destination"] is not null
                    && !r.In("destination").Has("prefix_rewrite")
                )
        )
        || HasEntry(topology, "http-route", e =>
            e.Items("rules")
                .Any(r =>
                    !r.In("filters").In("url_rewrite").Has("path")
                    && r.Items("matches")
                        .Any(m =>
                            m.In("path").Text("match") == "prefix" && m.In("path").Text("value") is not ("" or "/")
                        )
                )
        );
}
