using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of proxies that need a certain configuration entry.</summary>
internal static class ConfigEntryIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.9.0",
            "1.15.15+ent, 1.18.5+ent, 1.19.3+ent, 1.20.1",
            "a service-intentions entry with permissions for paths or headers",
            (a, d) => StandsForProxies(a, d),
            "Callers can bypass intentions for paths and headers by spelling the path or header differently "
                + "(CVE-2024-10005, CVE-2024-10006).",
            "CHANGELOG 1.20.1 (21816)",
            affectsCluster: HasPermissionsForRequests,
            needsAttacker: true
        ),
        new(
            "1.15.8, 1.16.4, 1.17.1",
            "1.15.10, 1.16.6, 1.17.3",
            "`proxy-defaults` with a protocol, and a service-router or service-splitter entry",
            (a, _) => a.IsServer,
            "Servers reject every change to an existing `proxy-defaults` entry.",
            "CHANGELOG 1.17.3 (20481)",
            affectsCluster: t =>
                DefaultsToHttp(t)
                && (HasEntry(t, "service-router", _ => true) || HasEntry(t, "service-splitter", _ => true)),
            workaround: "Set the protocol in `service-defaults` instead."
        )
        {
            Trigger = IssueTrigger.ProxyDefaultsChange,
        },
        new(
            "1.16.0",
            "1.16.1",
            "a jwt-provider entry with remote keys",
            StandsForProxies,
            "Envoy can't fetch the keys of a JWT provider, because Consul gives it no cluster for their host.",
            "github.com/hashicorp/consul issue 17886 and pull request 17944",
            affectsCluster: t => HasEntry(t, "jwt-provider", e => e.In("json_web_key_set").Has("remote")),
            workaround: "Use local keys."
        ),
        new(
            "1.16.1",
            "1.18.5+ent, 1.19.3+ent, 1.20.0",
            "a jwt-provider entry with remote keys",
            (a, d) => StandsForProxies(a, d),
            "Envoy fetches the keys of a JWT provider over IPv6 if their host has an IPv6 address. Without an IPv6 "
                + "route, it rejects every JWT.",
            "CHANGELOG 1.20.0 (21703); agent/xds/clusters.go",
            affectsCluster: t => HasEntry(t, "jwt-provider", e => e.In("json_web_key_set").Has("remote")),
            workaround: "Put the keys in `json_web_key_set.local`."
        ),
        new(
            "1.18.17+ent, 1.20.13+ent, 1.21.7+ent, 1.22.1",
            "1.21.13+ent, 1.22.7",
            "a route that matches a path prefix, without a rewrite",
            (a, d) => StandsForProxies(a, d),
            "Proxies remove the path prefix that a route matches, so services get wrong paths.",
            "CHANGELOG 1.22.7 (23390); agent/xds/routes.go of both",
            affectsCluster: LosesPathPrefix,
            workaround: "Set `prefix_rewrite` to the prefix that the route matches."
        ),
        new(
            "1.22.0",
            null,
            "the service mesh, and a server without ConsulGen's systemd unit, or with script checks or watches",
            (a, _) => RaftReplay.IsAffected(a) && !RaftReplay.CanUseSocket(a),
            "A server that starts often skips configuration entries and sidecars in its Raft log, and then has other "
                + "data than the leader.",
            "agent/netutil/network.go and agent/consul/state/catalog.go; run with 1.22.7 and 2.1.0-dev",
            affectsCluster: AssignsVirtualIps,
            workaround: "Run the servers with systemd, and without script checks and watches. Or run `consulgen "
                + "status` after each start of a server."
        )
        {
            HasOwnRule = true,
        },
    ];

    /// <summary>Entries that name no service get none: configEntryHasVirtualIP in agent/consul/state.</summary>
    internal static bool AssignsVirtualIps(Topology topology) =>
        topology.AllConfigEntries.Any(entry => entry.Kind is not ("mesh" or "proxy-defaults"))
        || topology.Definitions.Any(definitions => definitions.Services.Any(DefinitionKeys.IsInMesh));

    private static bool LosesPathPrefix(Topology topology) =>
        HasEntry(topology, "service-router", router => router.Items("routes").Any(RoutesPrefixWithoutRewrite))
        || HasEntry(topology, "http-route", route => route.Items("rules").Any(MatchesPrefixWithoutRewrite));

    private static bool RoutesPrefixWithoutRewrite(EntryFields route)
    {
        var hasPrefix = route.In("match").In("http").Text("path_prefix") is not ("" or "/");
        return hasPrefix && route["destination"] is not null && !route.In("destination").Has("prefix_rewrite");
    }

    private static bool MatchesPrefixWithoutRewrite(EntryFields rule)
    {
        if (rule.In("filters").In("url_rewrite").Has("path"))
            return false;
        var paths = rule.Items("matches").Select(match => match.In("path"));
        return paths.Any(path => path.Text("match") == "prefix" && path.Text("value") is not ("" or "/"));
    }
}
