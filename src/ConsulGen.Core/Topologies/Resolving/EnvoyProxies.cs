using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What <c>envoy: true</c> adds to an agent. Each sidecar gets a fixed port. Each sidecar and gateway gets health
/// checks, and becomes an <see cref="App"/>, and so gets a token.
/// </summary>
internal sealed class EnvoyProxies
{
    private const int FirstAdminPort = 19000;
    private const int AdminPorts = 1000;
    private const int FirstUnprivilegedPort = 1024;

    private readonly Agent _agent;
    private readonly MeshEntries _entries;
    private readonly HashSet<int> _takenPorts;
    private readonly List<App> _apps = [];

    private EnvoyProxies(Agent agent, IEnumerable<MapValue> services, MeshEntries entries)
    {
        _agent = agent;
        _entries = entries;
        _takenPorts =
        [
            .. services.Select(service => service.Number("port") ?? 0),
            .. ServiceMesh.ListProxies(agent, entries).SelectMany(proxy => proxy.Listeners).Select(l => l.Port),
        ];
    }

    public static Agent AddTo(Agent agent, MeshEntries entries, FindingBag findings)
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

        // These become arguments in the proxy's unit.
        foreach (var service in services.Where(HasOwnProxy))
            foreach (var name in new[] { service["id"], service["name"] }.OfType<ScalarValue>())
                new ValueReader(findings).CheckCharacters(name.Text, name.Span.Exists ? name.Span : span, default);
        var proxies = new EnvoyProxies(agent, services, entries);
        agent = agent.WithDefinitions(proxies.AssignSidecarPort).WithDefinitions(proxies.AddAppAndChecks);
        var apps = proxies._apps;
        foreach (var namesake in agent.Apps.Where(app => apps.Exists(proxy => proxy.Name == app.Name)))
            findings.Add("invalid-name", namesake.Span, $"`envoy` needs the name {namesake.Name}.", "Rename this app.");
        var all = agent.Apps.UnionBy(apps, app => app.Name).OrderBy(app => app.Name, StringComparer.Ordinal);
        return agent with { Apps = [.. all] };
    }

    private static bool HasOwnProxy(MapValue service) =>
        DefinitionKeys.HasProxy(service) && DefinitionKeys.IdOf(service) is not null && Tenancy.IsDefault(service);

    private static MapValue? FindSidecar(MapValue service) => service.At("connect", "sidecar_service") as MapValue;

    /// <summary>
    /// Gives a sidecar without a port one that follows from a hash of the service's ID. Consul's own choice depends on
    /// the order of the files, so it can move at a reload.
    /// </summary>
    private MapValue AssignSidecarPort(MapValue service)
    {
        if (!HasOwnProxy(service) || FindSidecar(service) is not { } sidecar || sidecar["socket_path"] is not null)
            return service;
        var id = DefinitionKeys.IdOf(service)!.Text;
        var hash = Convert.ToInt32(new Content(id).Hash[..4], 16);
        var port = sidecar.PositiveNumber("port")
            ?? TakePort(PortRange.Sidecars.Find(_agent).First, PortRange.Sidecars.CountFor(_agent), hash);
        return port == 0 || sidecar.Number("port") == port
            ? service
            : SetForProxy(service, "port", ScalarValue.From(port));
    }

    private MapValue AddAppAndChecks(MapValue service)
    {
        if (!HasOwnProxy(service))
            return service;
        var proxy = new MeshProxy(_agent, service, _entries);
        var definition = FindSidecar(service) ?? service;
        var port = Math.Clamp(definition.Number("port") ?? 0, 0, ushort.MaxValue);
        var adminPort = TakePort(FirstAdminPort, AdminPorts, port);
        _apps.Add(CreateApp(service, proxy, port, adminPort));
        // For a gateway whose listeners are in a configuration entry, check the admin port. Otherwise, one wrong
        // listener would take all instances of the gateway out of DNS.
        var endpoint = proxy.HasPortsInEntry
            ? Address.WithPort("127.0.0.1", adminPort)
            : proxy.PublicListeners.FirstOrDefault()?.LocalEndpoint;
        return endpoint is null || !AgentDefinitions.ChecksOf(definition).IsEmpty
            ? service
            : SetForProxy(service, "checks", CreateChecks(proxy, endpoint));
    }

    /// <summary>Sets a key of the service's sidecar, or of the service if it is the proxy itself.</summary>
    private static MapValue SetForProxy(MapValue service, string key, Value value) =>
        FindSidecar(service) is { } sidecar
            ? Set(service, "connect", Set(service.Map("connect"), "sidecar_service", Set(sidecar, key, value)))
            : Set(service, key, value);

    private static MapValue Set(MapValue map, string key, Value value) =>
        MapValue.Sorted([.. map.Without(key).Entries, new(key, value.Span, value)], map.Origin);

    /// <summary>
    /// Consul's default checks (agent/sidecar_service.go), but the first starts as passing. Otherwise, each change of
    /// proxy-defaults or service-defaults would take all proxies out of the mesh for up to 10 seconds.
    /// </summary>
    private static ListValue CreateChecks(MeshProxy proxy, string endpoint)
    {
        var listening = MapValue.Derived(
            ("name", proxy.IsGateway ? "Gateway Listening" : "Connect Sidecar Listening"),
            ("tcp", endpoint),
            ("interval", "10s"),
            ("status", "passing")
        );
        var id = proxy.ServiceId;
        var alias = MapValue.Derived(("name", "Connect Sidecar Aliasing " + id), ("alias_service", id));
        return new(proxy.IsNested ? [listening, alias] : [listening]);
    }

    private App CreateApp(MapValue service, MeshProxy proxy, int port, int adminPort)
    {
        var name = (service.Text("name") ?? proxy.ServiceId) + (proxy.IsNested ? "-sidecar-proxy" : "");
        // Let every gateway bind low ports, because an entry that the inventory doesn't have can give it one.
        var bindsLowPorts = proxy.IsGateway || proxy.Listeners.Any(listener => listener.Port < FirstUnprivilegedPort);
        var settings = MapValue.Derived(
            ("proxy_id", proxy.Id),
            ("proxy_name", FindSidecar(service)?.Text("name") ?? name),
            ("service", proxy.ServiceName),
            ("binds_low_ports", bindsLowPorts),
            ("admin_port", adminPort),
            ("port", port > 0 ? port : adminPort)
        );
        var appName = "envoy-" + AclPolicies.NameFrom(proxy.ServiceId);
        return new App(appName, _agent.Settings["envoy"]!.Span, AppPreset.Envoy, settings);
    }

    /// <summary>Reserves the first free port of a range, searching from an offset. Returns 0 if none is free.</summary>
    private int TakePort(int first, int count, int offset)
    {
        for (var i = 0; i < count; i++)
        {
            var port = first + ((offset + i) % count);
            if (_takenPorts.Add(port))
                return port;
        }

        return 0;
    }
}
