using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Datacenters;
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

        var all = EntrySet.FromTopology(topology);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                CheckService(defined.Agent, service, all, report);
                CheckWeights(topology, defined.Agent, service, report);
            }

        CheckServicesOutside(topology, all, report);
        CheckTracing(topology, all, report);
        // agent/retry_join.go
        foreach (var server in topology.DistinctConfigs.Where(a => a.IsServer && !a.Mesh.FederatesThroughGateways))
            if (DefinitionKeys.IsSet(server.Config, "primary_gateways") && !server.Acl.IsInPrimary)
                report(
                    server.PlaceOf(server.Config["primary_gateways"]),
                    "`primary_gateways` has no effect without `connect.enable_mesh_gateway_wan_federation`.",
                    "Set `federation: mesh_gateways` at the top of the inventory, or remove `primary_gateways`."
                );
    }

    /// <remarks>agent/xds/endpoints.go uses the weights of the sidecar, which doesn't copy them.</remarks>
    private static void CheckWeights(Topology topology, Agent agent, MapValue service, Report report)
    {
        if (
            service.Map("weights").Number("passing") > 1
            && service.At("connect", "sidecar_service") is MapValue sidecar
            && sidecar["weights"] is null
            && MeshServices.Find(topology, agent.Datacenter).IsCalled(service.Text("name") ?? "")
        )
            report(
                agent.PlaceOf(service["weights"]),
                "Calls through the mesh ignore these weights, because proxies use those of the sidecar.",
                "Set `weights` in `connect.sidecar_service` too."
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

    /// <remarks>agent/sidecar_service.go; agent/xds/listeners.go.</remarks>
    private static void CheckService(Agent agent, MapValue service, EntrySet set, Report report)
    {
        if (service["kind"] is null && service["proxy"] is MapValue { IsEmpty: false } misplaced)
            report(
                agent.PlaceOf(misplaced),
                "`proxy` has no effect, because this service isn't a proxy.",
                "Move it to `connect.sidecar_service.proxy`, or set `kind: connect-proxy` if this service is the proxy."
            );
        if (DefinitionKeys.IsGateway(service) && service.At("proxy", "config", "bind_address") is { } bind)
            report(
                agent.PlaceOf(bind),
                "Gateways ignore `bind_address`.",
                "Use `envoy_gateway_bind_addresses` with `envoy_gateway_no_default_bind: true`."
            );
        if (DefinitionKeys.SidecarOf(service) is not var (name, proxy))
            return;
        var config = proxy.Map("config");
        var defaults = set.Find("service-defaults", name) ?? new EntryFields(MapValue.Empty);
        var global = set.Find("proxy-defaults", "global") ?? new EntryFields(MapValue.Empty);
        const string Timeout = "local_request_timeout_ms";
        if ((config[Timeout] ?? defaults[Timeout]) is { } timeout && set.ProtocolOfSidecar(name, proxy) == "tcp")
            report(
                agent.PlaceOf(timeout),
                $"`{Timeout}` has no effect, because {TruncatedText.Truncate(name)} has the protocol tcp.",
                $"If {TruncatedText.Truncate(name)} uses HTTP, set `protocol: http` in its service-defaults."
            );
        var isTransparent = new[] { new(proxy), defaults, global }.Any(p => p.Text("mode") == "transparent");
        if (!isTransparent && defaults.Text("mutual_tls_mode") == "permissive")
            report(
                agent.PlaceOf(defaults["mutual_tls_mode"]),
                $"`mutual_tls_mode: permissive` has no effect, because the proxy of {TruncatedText.Truncate(name)} "
                    + $"isn't transparent.",
                "Set `mode: transparent` and redirect the host's traffic, or let callers use the service's own port."
            );
        CheckExposed(agent, service, proxy, report);
        if (defaults.Has("upstream_config"))
            CheckQueries(agent, proxy, defaults.In("upstream_config").In("defaults"), report);
    }

    /// <remarks>agent/configentry/merge_service_config.go; github.com/hashicorp/consul issue 11613.</remarks>
    private static void CheckQueries(Agent agent, MapValue proxy, EntryFields defaults, Report report)
    {
        foreach (var upstream in new EntryFields(proxy).Items("upstreams"))
            if (
                upstream.Text("destination_type") == "prepared_query"
                && defaults.Has("limits")
                && !upstream.In("config").Has("limits")
            )
                report(
                    agent.PlaceOf(upstream["destination_type"]),
                    "This upstream ignores the `limits` in service-defaults, because it is a prepared query.",
                    "Set `config.limits` in the upstream."
                );
    }

    /// <remarks>agent/xds/listeners.go; <c>rerouteExposedChecks</c> in agent/agent.go.</remarks>
    private static void CheckExposed(Agent agent, MapValue service, MapValue proxy, Report report)
    {
        var expose = new EntryFields(proxy.Map("expose"));
        foreach (var path in expose.Items("paths"))
            if (path.Text("path") is [not '/', ..] or [.., '*'])
                report(
                    agent.PlaceOf(path["path"]),
                    "No request matches this exposed path, because the proxy compares the whole path exactly.",
                    "Write a complete path that begins with `/`, without wildcards."
                );
            else if (!path.Has("local_path_port"))
                report(
                    agent.PlaceOf(path.Map),
                    "The proxy can't forward this exposed path, because it has no `local_path_port`.",
                    "Set `local_path_port` to the port of the service."
                );
        if (
            expose.Has("checks")
            && service["kind"] is null
            && AgentDefinitions.ChecksOf(service) is [_, ..] checks
            && checks.All(c => c["tcp"] is not null)
        )
            report(
                agent.PlaceOf(expose["checks"]),
                "`expose.checks` has no effect, because proxies expose only HTTP and gRPC checks.",
                "Use an `http` or `grpc` check, or remove `expose.checks`."
            );
    }

    /// <summary>Only proxies read these entries. DNS and direct connections don't.</summary>
    private static void CheckServicesOutside(Topology topology, EntrySet set, Report report)
    {
        if (topology.Definitions.Any(d => d.Services.Any(DefinitionKeys.IsInMesh)))
            return;
        var entries = set.FindAll("service-intentions", "service-resolver", "service-router", "service-splitter");
        foreach (var entry in entries)
            if (topology.Datacenters.Any(d => MeshServices.Find(topology, d.Name).IsOutside(entry.Text("name"))))
                report(
                    entry.Map.Span,
                    $"This {entry.Kind} entry has no effect, because no service has a proxy. It applies neither to DNS "
                        + $"nor to direct connections.",
                    "Add `connect: { sidecar_service: {} }` to the service and its callers, and call it as an upstream."
                        + (entry.Kind == "service-resolver" ? " For failover in DNS, use a prepared query." : "")
                );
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

    private static void CheckEntry(Agent agent, EntryFields entry, EntrySet set, Report report)
    {
        switch (entry.Kind)
        {
            case "proxy-defaults":
                CheckProxyConfig(agent, entry.In("config").Map, report);
                CheckDefaults(agent, entry, report);
                break;
            case "service-defaults":
                CheckMode(agent, entry, report);
                CheckProtocol(agent, entry, report);
                break;
            case "service-router":
                foreach (var route in entry.Items("routes"))
                    CheckRetries(agent, route.In("destination"), report);
                break;
            case "service-resolver" when set.ProtocolOf(entry.Text("name")) == "tcp":
                CheckTcpResolver(agent, entry, report);
                break;
            case "service-resolver" when DiscoveryChain.IsHttp(set.ProtocolOf(entry.Text("name")) ?? ""):
                CheckHashing(agent, entry.In("load_balancer"), report);
                break;
            case "terminating-gateway":
                foreach (var service in entry.Items("services"))
                    CheckServerName(agent, service, report);
                break;
        }
    }

    /// <remarks>agent/xds/accesslogs/accesslogs.go.</remarks>
    private static void CheckDefaults(Agent agent, EntryFields defaults, Report report)
    {
        CheckMode(agent, defaults, report);
        if (defaults.Has("access_logs") && defaults.In("access_logs")["enabled"] is null)
            report(
                agent.PlaceOf(defaults["access_logs"]),
                "Proxies write no access logs, because they are off by default.",
                "Add `enabled: true`."
            );
    }

    /// <summary>Later releases reject the entry.</summary>
    private static void CheckProtocol(Agent agent, EntryFields entry, Report report)
    {
        if (
            !agent.Version.Has(Feature.ServiceProtocolsChecked)
            && DiscoveryChain.FindProtocolProblem(entry.Text("protocol")) is var (message, help)
        )
            report(agent.PlaceOf(entry["protocol"]), message, help);
    }

    /// <summary>Envoy chooses a random instance for a request without a hash.</summary>
    private static void CheckHashing(Agent agent, EntryFields balancer, Report report)
    {
        if (balancer.Text("policy") is "ring_hash" or "maglev" && !balancer.Has("hash_policies"))
            report(
                agent.PlaceOf(balancer["policy"]),
                "Requests don't stick to an instance, because this policy has nothing to hash.",
                "Add `hash_policies`, such as `[{ field: header, field_value: x-user-id }]`."
            );
    }

    /// <summary>Servers accept any mode in an entry (tried with 1.8.4 to 1.21.4).</summary>
    private static void CheckMode(Agent agent, EntryFields entry, Report report)
    {
        if (entry.In("mesh_gateway").Text("mode") is not ("" or "none" or "local" or "remote") and var mode)
            report(
                agent.PlaceOf(entry.In("mesh_gateway")["mode"]),
                $"Proxies use no mesh gateway, because they don't know the mode `{TruncatedText.Truncate(mode)}`.",
                "Use local, remote or none."
            );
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
        if (resolver.Has("request_timeout"))
            report(
                agent.PlaceOf(resolver["request_timeout"]),
                $"`request_timeout` has no effect, because {name} has the protocol tcp.",
                $"If {name} uses HTTP, set `protocol: http` in its service-defaults."
            );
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
