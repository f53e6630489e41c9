using ConsulGen.Core.Consul.Keys;
using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Linting.Rules.Mesh.Entries;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;
using static ConsulGen.Core.Linting.LintRule;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <summary>The part of key-without-effect that checks proxies and configuration entries.</summary>
internal static class IgnoredMeshKeys
{
    public static void Check(Topology topology, Report report)
    {
        var entries = WrittenEntry.In(topology).ToList();
        var set = new EntrySet([.. entries.Select(e => e.Fields)], isWhole: false, saysProtocols: false);
        foreach (var entry in entries)
            CheckEntry(entry.Agent, entry.Fields, set, report);
        var isRouted = entries.Exists(e =>
            e.Fields.Kind is "service-router" or "service-splitter" or "ingress-gateway"
        );
        foreach (var agent in topology.DistinctAgents)
            foreach (var service in agent.Services)
                if (DefinitionKeys.SidecarOf(service.Definition) is var (_, proxy))
                {
                    CheckSidecar(agent, proxy, set, report);
                    CheckCentralConfig(agent, service, proxy, set, isRouted, report);
                }
    }

    /// <param name="isRouted">Whether other entries need the protocol, even if proxies don't get it.</param>
    private static void CheckCentralConfig(
        Agent agent,
        Service service,
        MapValue proxy,
        EntrySet set,
        bool isRouted,
        Report report
    )
    {
        const string Key = "enable_central_service_config";
        if (agent.Config[Key] is not null || !agent.Version.Has(Feature.CentralConfigIsOptIn))
            return;
        foreach (var entry in set.Find("proxy-defaults", "global")?.In("config").Map.Entries ?? [])
            if (IsIgnored(entry.Key, entry.Value))
            {
                Ignored(entry.Key, entry.Value, "proxy-defaults");
                return;
            }

        var name = service.Definition.Text("name") ?? "";
        if (set.Find("service-defaults", name)?["protocol"] is { } protocol && IsIgnored("protocol", protocol))
            Ignored("protocol", protocol, "service-defaults");

        bool IsIgnored(string key, Value value) =>
            proxy.Map("config")[key] is null
            && (key != "protocol" || (!isRouted && value is not ScalarValue { Text: "" or "tcp" }));

        void Ignored(string key, Value value, string kind) =>
            report(
                agent.PlaceOf(value),
                $"Sidecar proxies ignore `{TruncatedText.Truncate(key)}` in {kind}, because `{Key}` is off by "
                    + $"default in Consul {agent.Version}.",
                $"Set `{Key}: true` under `agent`."
            );
    }

    private static void CheckEntry(Agent agent, EntryFields entry, EntrySet set, Report report)
    {
        switch (entry.Kind)
        {
            case "proxy-defaults":
                CheckProxyConfig(agent, entry.In("config").Map, report);
                break;
            case "service-router":
                foreach (var route in entry.Items("routes"))
                    CheckRetries(agent, route.In("destination"), report);
                break;
            case "service-resolver" when set.ProtocolOf(entry.Text("name")) == "tcp":
                CheckTcpResolver(agent, entry, report);
                break;
            case "terminating-gateway":
                foreach (var service in entry.Items("services"))
                    CheckServerName(agent, service, report);
                break;
        }
    }

    private static void CheckSidecar(Agent agent, MapValue proxy, EntrySet set, Report report)
    {
        CheckProxyConfig(agent, proxy.Map("config"), report);
        foreach (var upstream in new EntryFields(proxy).Items("upstreams"))
        {
            var config = upstream.Map.Map("config");
            CheckConfig(agent, config, ProxyConfigKeys.ProxyOnly, "`proxy.config` of a sidecar", report);
            CheckOverrides(agent, config, upstream.Text("destination_name"), set, report);
        }
    }

    private static void CheckProxyConfig(Agent agent, MapValue config, Report report) =>
        CheckConfig(agent, config, ProxyConfigKeys.UpstreamOnly, "`config` of an upstream", report);

    private static void CheckConfig(
        Agent agent,
        MapValue config,
        ImmutableArray<string> misplaced,
        string rightPlace,
        Report report
    )
    {
        foreach (var entry in config.Entries)
            if (misplaced.Contains(entry.Key))
                report(entry.KeySpan.PlaceOr(agent), $"`{entry.Key}` has no effect here.", $"Move it to {rightPlace}.");
            else if (
                !ProxyConfigKeys.Common.Contains(entry.Key, StringComparer.OrdinalIgnoreCase)
                && Suggestion.ForTypo(entry.Key, ProxyConfigKeys.Common) is { } meant
            )
                report(
                    entry.KeySpan.PlaceOr(agent),
                    $"Consul ignores the unknown key `{TruncatedText.Truncate(entry.Key)}`.",
                    $"Did you mean `{meant}`?"
                );
    }

    /// <remarks>agent/xds/clusters.go and listeners.go, <c>ignoring escape hatch setting</c>.</remarks>
    private static void CheckOverrides(Agent agent, MapValue config, string service, EntrySet set, Report report)
    {
        foreach (var key in (ReadOnlySpan<string>)["envoy_cluster_json", "envoy_listener_json"])
            if (config.Find(key) is { } entry && FindRoutingEntry(set, service) is { } kind)
                report(
                    entry.KeySpan.PlaceOr(agent),
                    $"`{key}` has no effect, because {TruncatedText.Truncate(service)} has a {kind} entry.",
                    $"Remove `{key}` or the {kind} entry."
                );
    }

    private static string? FindRoutingEntry(EntrySet set, string service) =>
        ((string[])["service-router", "service-splitter", "service-resolver"]).FirstOrDefault(kind =>
            set.Find(kind, service) is not null
        );

    /// <remarks>agent/xds/routes.go, <c>getRetryPolicyForDestination</c>.</remarks>
    private static void CheckRetries(Agent agent, EntryFields destination, Report report)
    {
        if (
            destination.Has("num_retries")
            && destination.Count("retry_on", "retry_on_connect_failure", "retry_on_status_codes") == 0
        )
            report(
                agent.PlaceOf(destination["num_retries"]),
                "`num_retries` has no effect, because this route doesn't say which failures to retry.",
                "Set `retry_on_connect_failure: true` or `retry_on_status_codes`."
            );
    }

    /// <remarks>agent/xds/routes.go applies hash policies to HTTP routes, which TCP services don't have.</remarks>
    private static void CheckTcpResolver(Agent agent, EntryFields resolver, Report report)
    {
        var name = TruncatedText.Truncate(resolver.Text("name"));
        foreach (var policy in resolver.In("load_balancer").Items("hash_policies").Where(p => p.Has("field")))
            report(
                agent.PlaceOf(policy["field"]),
                $"This hash policy has no effect, because {name} has the protocol tcp.",
                $"If {name} uses HTTP, set `protocol: http` in its service-defaults."
            );
    }

    /// <remarks>agent/xds/clusters.go, <c>injectGatewayServiceAddons</c>.</remarks>
    private static void CheckServerName(Agent agent, EntryFields service, Report report)
    {
        if (service.Has("sni") && service.Count("ca_file", "cert_file", "key_file") == 0)
            report(
                agent.PlaceOf(service["sni"]),
                "`sni` has no effect, because the gateway uses TLS only for services with `ca_file`.",
                "Set `ca_file`. If callers use TLS themselves, remove `sni`."
            );
    }
}
