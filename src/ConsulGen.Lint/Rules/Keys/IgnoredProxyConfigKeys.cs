using static ConsulGen.Lint.LintRule;

namespace ConsulGen.Lint;

/// <summary>The part of key-without-effect that checks <c>config</c> of proxies and upstreams.</summary>
internal static class IgnoredProxyConfigKeys
{
    public static void Check(Topology topology, List<WrittenEntry> entries, EntrySet written, Report report)
    {
        foreach (var defaults in entries.Where(e => e.Fields.Kind == "proxy-defaults"))
            CheckProxyConfig(defaults.Agent, defaults.Fields.In("config").Map, report);
        var isRouted = entries.Exists(e =>
            e.Fields.Kind is "service-router" or "service-splitter" or "ingress-gateway"
        );
        foreach (var agent in topology.DistinctAgents)
            foreach (var service in agent.Services)
                if (DefinitionKeys.SidecarOf(service.Definition) is var (_, proxy))
                {
                    CheckSidecar(agent, proxy, written, report);
                    CheckCentralConfig(agent, service, proxy, written, isRouted, report);
                }

        CheckTracing(topology, EntrySet.FromTopology(topology), report);
    }

    private static void CheckSidecar(Agent agent, MapValue proxy, EntrySet set, Report report)
    {
        CheckProxyConfig(agent, proxy.Map("config"), report);
        foreach (var upstream in new EntryFields(proxy).Items("upstreams"))
        {
            var config = upstream.Map.Map("config");
            CheckKeyNames(agent, config, ProxyConfigKeys.ProxyOnly, "`proxy.config` of a sidecar", report);
            CheckOverrides(agent, config, upstream.Text("destination_name"), set, report);
        }
    }

    private static void CheckProxyConfig(Agent agent, MapValue config, Report report) =>
        CheckKeyNames(agent, config, ProxyConfigKeys.UpstreamOnly, "`config` of an upstream", report);

    private static void CheckKeyNames(
        Agent agent,
        MapValue config,
        ImmutableArray<string> misplaced,
        string rightPlace,
        Report report
    )
    {
        foreach (var entry in config.Entries)
            if (ProxyConfigKeys.Outside.FirstOrDefault(k => EntryKeys.IsSpelling(entry.Key, k)) is { } outside)
                report(
                    entry.KeySpan.PlaceOr(agent),
                    $"`{outside}` has no effect in `config`.",
                    "Move it beside `config`. If proxy-defaults has no such key, set it in `proxy` of each sidecar."
                );
            else if (misplaced.Contains(entry.Key))
                report(entry.KeySpan.PlaceOr(agent), $"`{entry.Key}` has no effect here.", $"Move it to {rightPlace}.");
            else if (
                !ProxyConfigKeys.Common.Contains(entry.Key, StringComparer.OrdinalIgnoreCase)
                && (
                    ProxyConfigKeys.Common.Contains($"envoy_{entry.Key}")
                        ? $"envoy_{entry.Key}"
                        : Suggestion.ForTypo(entry.Key, ProxyConfigKeys.Common)
                )
                    is { } meant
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
        if (agent.Config.Flag(Key) ?? !agent.Version.Has(Feature.CentralConfigIsOptIn))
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
                $"Sidecar proxies ignore `{TruncatedText.Truncate(key)}` in {kind}, because `{Key}` is off"
                    + $"{(agent.Config[Key] is null ? " by default in Consul 1.8 and earlier" : "")}.",
                $"Set `{Key}: true` under `agent`."
            );
    }

    /// <summary>Tracing is a part of Envoy's HTTP listeners.</summary>
    private static void CheckTracing(Topology topology, EntrySet set, Report report)
    {
        if (set.Find("proxy-defaults", "global")?.In("config")["envoy_tracing_json"] is not { } tracing)
            return;
        var protocols = topology
            .Definitions.SelectMany(d => d.Services.Select(DefinitionKeys.SidecarOf))
            .Select(s => s is var (name, proxy) ? set.ProtocolOfSidecar(name, proxy) : "tcp")
            .Concat(set.FindAll("service-defaults").Select(d => set.ProtocolOf(d.Text("name"))))
            .Append(set.ProtocolOf("*"));
        if (protocols.All(p => p == "tcp"))
            report(
                tracing.Span,
                "Proxies create no traces, because all services have the protocol tcp.",
                "Set `protocol: http` in the service-defaults of your HTTP services."
            );
    }
}
