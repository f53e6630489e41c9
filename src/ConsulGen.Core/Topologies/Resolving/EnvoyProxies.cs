using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What <c>envoy: true</c> adds to an agent. Each sidecar gets a fixed port and health checks. Each sidecar and gateway
/// becomes an <see cref="App"/>, and so gets a token.
/// </summary>
internal sealed class EnvoyProxies
{
    private const int FirstAdminPort = 19000;
    private const int AdminPorts = 1000;

    private readonly Agent _agent;
    private readonly HashSet<int> _takenPorts;

    private EnvoyProxies(Agent agent, IEnumerable<MapValue> services)
    {
        _agent = agent;
        var ports =
            from service in services
            from port in DefinitionKeys
                .UpstreamsOf(service)
                .Select(upstream => upstream.Number("local_bind_port"))
                .Concat([service.Number("port"), FindSidecar(service)?.Number("port")])
            select port ?? 0;
        _takenPorts = [.. ports];
    }

    public static Agent AddTo(Agent agent, FindingBag findings)
    {
        if (agent is not { IsManaged: true, HasEnvoy: true })
            return agent;
        var services = AgentDefinitions.FromAgent(agent).Services;
        var span = agent.Settings["envoy"]!.Span;
        if (!services.Any(HasOwnProxy))
            return agent;
        if (!agent.Install.Systemd || !agent.Version.Has(Feature.EnvoyUnits))
        {
            findings.Add(
                "value-not-allowed",
                span,
                $"`envoy` needs systemd, and Consul {Feature.EnvoyUnits.Since} or later.",
                "Set `envoy: false` for hosts that lack one of them, and start their proxies yourself."
            );
            return agent;
        }

        var proxies = new EnvoyProxies(agent, services);
        agent = agent.WithDefinitions(proxies.CompleteSidecar);
        var apps = AgentDefinitions.FromAgent(agent).Services.Where(HasOwnProxy).Select(proxies.CreateApp).ToList();
        foreach (var namesake in agent.Apps.Where(app => apps.Exists(proxy => proxy.Name == app.Name)))
            findings.Add("invalid-name", namesake.Span, $"`envoy` needs the name {namesake.Name}.", "Rename this app.");
        var all = agent.Apps.UnionBy(apps, app => app.Name).OrderBy(app => app.Name, StringComparer.Ordinal);
        return agent with { Apps = [.. all] };
    }

    private static bool HasOwnProxy(MapValue service) =>
        DefinitionKeys.HasProxy(service) && DefinitionKeys.IdOf(service) is not null && Tenancy.IsDefault(service);

    private static MapValue? FindSidecar(MapValue service) => service.At("connect", "sidecar_service") as MapValue;

    /// <summary>
    /// Consul's automatic ports follow the order of the files, and move at a reload. A hash of the ID doesn't.
    /// </summary>
    private MapValue CompleteSidecar(MapValue service)
    {
        if (!HasOwnProxy(service) || FindSidecar(service) is not { } sidecar || sidecar["socket_path"] is not null)
            return service;
        var id = DefinitionKeys.IdOf(service)!.Text;
        var hash = Convert.ToInt32(new Content(id).Hash[..4], 16);
        var port = sidecar.PositiveNumber("port")
            ?? TakePort(PortRange.Sidecars.Find(_agent).First, PortRange.Sidecars.CountFor(_agent), hash);
        if (port == 0)
            return service;
        if (sidecar.Number("port") != port)
            sidecar = Set(sidecar, "port", ScalarValue.From(port));
        if (AgentDefinitions.ChecksOf(sidecar).IsEmpty)
            sidecar = Set(sidecar, "checks", CreateChecks(service, id, port));
        return Set(service, "connect", Set(service.Map("connect"), "sidecar_service", sidecar));

        static MapValue Set(MapValue map, string key, Value value) =>
            MapValue.Sorted([.. map.Without(key).Entries, new(key, value.Span, value)], map.Origin);
    }

    /// <summary>
    /// Consul's default checks (agent/sidecar_service.go), but the first starts as passing. Otherwise, each change of
    /// proxy-defaults or service-defaults would take all sidecars out of the mesh for up to 10 seconds.
    /// </summary>
    private static ListValue CreateChecks(MapValue service, string id, int port) =>
        new([
            MapValue.Derived(
                ("name", "Connect Sidecar Listening"),
                ("tcp", Address.WithPort(DefinitionKeys.FindSidecarAddress(service), port)),
                ("interval", "10s"),
                ("status", "passing")
            ),
            MapValue.Derived(("name", "Connect Sidecar Aliasing " + id), ("alias_service", id)),
        ]);

    private App CreateApp(MapValue service)
    {
        var id = DefinitionKeys.IdOf(service)!.Text;
        var name = service.Text("name") ?? id;
        var suffix = service.Map("connect")["sidecar_service"] is null ? "" : "-sidecar-proxy";
        var port = (suffix.Length > 0 ? FindSidecar(service) : service)?.Number("port") ?? 0;
        var adminPort = TakePort(FirstAdminPort, AdminPorts, Math.Clamp(port, 0, ushort.MaxValue));
        // These gateways open the ports of their configuration entry, and none without one.
        var listens = port > 0 && service.Text("kind") is not ("api-gateway" or "ingress-gateway");
        var settings = MapValue.Derived(
            ("proxy_id", id + suffix),
            ("proxy_name", FindSidecar(service)?.Text("name") ?? name + suffix),
            ("service", DefinitionKeys.SidecarOf(service)?.Service ?? name),
            ("is_gateway", DefinitionKeys.IsGateway(service)),
            ("admin_port", adminPort),
            ("port", listens ? port : adminPort)
        );
        var appName = "envoy-" + AclPolicies.NameFrom(id);
        return new App(appName, _agent.Settings["envoy"]!.Span, AppPreset.Envoy, settings);
    }

    /// <summary>The first free port of a range from an offset on. 0 if there is none.</summary>
    private int TakePort(int first, int count, int offset) =>
        Enumerable.Range(0, count).Select(i => first + ((offset + i) % count)).FirstOrDefault(_takenPorts.Add);
}
