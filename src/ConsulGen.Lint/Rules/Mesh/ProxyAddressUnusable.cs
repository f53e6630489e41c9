namespace ConsulGen.Lint;

/// <remarks>
/// agent/xds/endpoints.go and clusters.go pass these addresses to Envoy without a DNS lookup.
/// command/connect/envoy/bootstrap_config.go, <c>generateListenerConfig</c>, reads the addresses for metrics.
/// </remarks>
internal sealed class ProxyAddressUnusable()
    : MeshRule("proxy-address-unusable", Severity.Warning, "Envoy can't use an address of a proxy")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var defaults = MapValue.Empty;
        foreach (var entry in WrittenEntry.In(topology).Where(e => e.Fields.Kind == "proxy-defaults"))
        {
            defaults = entry.Fields.In("config").Map;
            CheckMetricsAddresses(entry.Agent, defaults, report);
        }

        foreach (var agent in topology.DistinctAgents)
        {
            foreach (var service in agent.Services)
                if (DefinitionKeys.SidecarOf(service.Definition) is var (_, proxy))
                {
                    CheckSidecar(agent, service.Definition, proxy, report);
                    CheckTarget(topology, agent, service.Definition, report);
                }
                else if (DefinitionKeys.IsGateway(service.Definition))
                    CheckGateway(topology, agent, service.Definition, report);
            if (!defaults.IsEmpty)
                CheckSharedMetricsPort(agent, defaults, report);
        }
    }

    private static void CheckSidecar(Agent agent, MapValue service, MapValue proxy, Report report)
    {
        if (FindHostName(service.At("connect", "sidecar_service", "address") ?? service["address"]) is { } address)
            report(
                agent.PlaceOf(address),
                $"Other proxies can't reach {DefinitionKeys.Describe(service)}, because its sidecar has a host name as "
                    + $"its address. Envoy needs an IP address.",
                "Use an IP address, or remove `address`. The default is the address of the agent."
            );
        if (service.At("connect", "sidecar_service", "address") is ScalarValue any && Address.IsAny(any.Text))
            report(
                agent.PlaceOf(any),
                $"Servers reject this sidecar, because its address is `{any.Text}`.",
                "Remove `address`. The sidecar then listens on all addresses."
            );
        CheckLocalAddress(agent, proxy, "local_service_address", report);
        foreach (var upstream in DefinitionKeys.UpstreamsOf(service))
            CheckLocalAddress(agent, upstream, "local_bind_address", report);
        CheckMetricsAddresses(agent, proxy.Map("config"), report);
    }

    /// <summary>A proxy that only calls other services needs no working inbound side.</summary>
    private static void CheckTarget(Topology topology, Agent agent, MapValue service, Report report)
    {
        var (name, proxy) = DefinitionKeys.SidecarOf(service)!.Value;
        var sidecar = service.At("connect", "sidecar_service") as MapValue ?? service;
        var port = proxy["local_service_port"] ?? (sidecar == service ? null : service["port"] ?? service["ports"]);
        var socket = proxy["local_service_socket_path"] ?? service["socket_path"];
        var listener = proxy.At("config", "bind_address") ?? sidecar["address"];
        var callers = MeshServices.Find(topology, agent.Datacenter).FindCallers(name);
        name = TruncatedText.Truncate(name);
        if ((port ?? socket ?? proxy.At("config", "envoy_local_cluster_json")) is null && callers.Any())
            report(
                agent.PlaceOf(sidecar),
                $"Calls to {name} fail, because its proxy doesn't know the port of the service.",
                sidecar == service ? "Set `proxy.local_service_port`." : "Set `port` for the service."
            );
        else if (
            proxy.Number("local_service_port") is { } local
            && local == sidecar.Number("port")
            && (proxy["local_service_address"] ?? listener ?? service["address"]) is null
        )
            report(
                agent.PlaceOf(port),
                $"The proxy of {name} forwards calls to itself, because `local_service_port` is its own port.",
                "Set `local_service_port` to the port of the service."
            );
        else if (sidecar != service && listener is ScalarValue { Text: var text } && Address.IsLoopback(text))
            if (!Address.IsLoopback(agent.Address) && callers.Any(c => c.Address != agent.Address))
                report(
                    agent.PlaceOf(listener),
                    $"Proxies on other hosts can't reach {name}, because its sidecar listens only on {text}.",
                    "Remove this address. Use `proxy.local_service_address` for the address of the service."
                );
    }

    /// <remarks>agent/xds/listeners.go, and <c>BestAddress</c> in agent/structs/structs.go.</remarks>
    private static void CheckGateway(Topology topology, Agent agent, MapValue gateway, Report report)
    {
        var config = gateway.Map("proxy").Map("config");
        var bindsAddress = config.Flag("envoy_gateway_no_default_bind") is not true;
        var bindsTagged = config.Flag("envoy_gateway_bind_tagged_addresses") is true;
        CheckMetricsAddresses(agent, config, report);
        if (bindsAddress && FindHostName(gateway["address"]) is { } name)
            report(
                agent.PlaceOf(name),
                "Envoy can't open the gateway's port, because the gateway has a host name as its address.",
                "Use an IP address, or remove `address`. For other datacenters, put the name in `tagged_addresses.wan`."
            );
        if (!bindsAddress && !bindsTagged && config["envoy_gateway_bind_addresses"] is null)
            report(
                agent.PlaceOf(config["envoy_gateway_no_default_bind"]),
                "The gateway opens no port, because `envoy_gateway_no_default_bind` leaves it without an address.",
                "Add `envoy_gateway_bind_addresses: { default: { address: 0.0.0.0, port: PORT } }`."
            );
        if (gateway.Text("kind") != "mesh-gateway" || gateway.At("tagged_addresses", "wan") is not null)
            return;
        var servers = topology.Datacenters.Where(d => d.Name == agent.Datacenter).SelectMany(d => d.Servers);
        if (
            topology.Datacenters.Length > 1
            && !Address.IsPublic(agent.AdvertisedAddress)
            && (gateway.Text("address") ?? FindWanAddress(agent) ?? agent.AdvertisedAddress) == agent.AdvertisedAddress
            && (FindWanAddress(agent) is not null || servers.Any(s => FindWanAddress(s) is not null))
        )
            report(
                agent.PlaceOf(gateway["address"] ?? gateway["kind"]),
                $"Other datacenters call this mesh gateway at its LAN address, although {agent.Datacenter} has "
                    + $"separate WAN addresses.",
                "Set `tagged_addresses: { wan: { address: ADDRESS, port: PORT } }` for the gateway."
            );

        static string? FindWanAddress(Agent agent) =>
            AdvertisedAddress.FindWanIn(agent.Config) is { } wan && wan != agent.AdvertisedAddress ? wan : null;
    }

    private static void CheckLocalAddress(Agent agent, MapValue settings, string key, Report report)
    {
        if (FindHostName(settings[key]) is { } name)
            report(
                agent.PlaceOf(name),
                $"Envoy rejects `{TruncatedText.Truncate(name.Text)}`, because `{key}` must be an IP address.",
                "Use an IP address. The default is 127.0.0.1."
            );
    }

    private static void CheckMetricsAddresses(Agent agent, MapValue config, Report report)
    {
        foreach (var key in ProxyConfigKeys.MetricsListeners)
            if (
                config[key] is ScalarValue { Kind: not ScalarKind.Null, Text: { Length: > 0 } text } value
                && (text.LastIndexOf(':') <= 0 || text.StartsWith("localhost:", StringComparison.Ordinal))
            )
                report(
                    agent.PlaceOf(value),
                    $"Envoy doesn't start, because `{key}` needs an IP address and a port.",
                    "Write both, such as `0.0.0.0:9102`."
                );
    }

    private static void CheckSharedMetricsPort(Agent agent, MapValue defaults, Report report)
    {
        foreach (var key in ProxyConfigKeys.MetricsListeners)
            if (DefinitionKeys.IsSet(defaults, key) && agent.Services.Count(s => UsesDefault(s.Definition, key)) > 1)
                report(
                    agent.PlaceOf(defaults[key]),
                    "Several proxies on one host use this port for their metrics. Either only one of them starts, or "
                        + "their metrics get mixed up.",
                    $"Set `{key}` with a different port in `proxy.config` of each proxy."
                );
    }

    /// <summary>A service with its own address can run in a container, which has its own ports.</summary>
    private static bool UsesDefault(MapValue service, string key) =>
        DefinitionKeys.HasProxy(service)
        && service["address"] is null
        && (DefinitionKeys.SidecarOf(service)?.Proxy ?? service.Map("proxy")).At("config", key) is null;

    private static ScalarValue? FindHostName(Value? value) =>
        value is ScalarValue { Kind: ScalarKind.String, Text: var text } name
        && !Address.IsIP(text)
        && Address.IsName(text)
            ? name
            : null;
}
