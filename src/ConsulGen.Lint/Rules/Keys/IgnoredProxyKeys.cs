using static ConsulGen.Lint.LintRule;

namespace ConsulGen.Lint;

/// <summary>The part of key-without-effect that checks the sidecars and gateways in service definitions.</summary>
internal static class IgnoredProxyKeys
{
    public static void Check(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                CheckService(defined.Agent, service, set, report);
                CheckWeights(topology, defined.Agent, service, report);
            }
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
            CheckQueryUpstreams(agent, proxy, defaults.In("upstream_config").In("defaults"), report);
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

    /// <remarks>agent/configentry/merge_service_config.go; github.com/hashicorp/consul issue 11613.</remarks>
    private static void CheckQueryUpstreams(Agent agent, MapValue proxy, EntryFields defaults, Report report)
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
}
