using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A sidecar or gateway, with the listeners from its definition and from configuration entries.</summary>
/// <remarks>agent/xds/listeners.go and agent/configentry/merge_service_config.go of Consul 1.22.7.</remarks>
public sealed class MeshProxy
{
    private const int DefaultOutboundPort = 15001;

    private readonly MapValue _service;
    private readonly MapValue _definition;
    private readonly MeshEntries _entries;

    /// <summary>The proxy's own settings, and then the defaults that apply to it.</summary>
    private readonly List<EntryFields> _settings;

    /// <param name="service">One for which <see cref="DefinitionKeys.HasProxy"/> is true.</param>
    internal MeshProxy(Agent agent, MapValue service, MeshEntries entries)
    {
        _service = service;
        _entries = entries;
        _definition = IsNested ? service.Map("connect").Map("sidecar_service") : service;
        _settings = [new(_definition.Map("proxy"))];
        if (agent.Config.Flag("enable_central_service_config") is not false)
            _settings.AddRange(entries.Find("service-defaults", ServiceName), entries.ProxyDefaults);
        var listeners = IsGateway ? ListGatewayListeners() : ListSidecarListeners();
        Listeners = [.. listeners.Concat(ListMetrics()).Where(listener => listener.Port is > 0 and <= ushort.MaxValue)];
    }

    /// <summary>The ID of the service that defines it. Empty if only the host knows that.</summary>
    public string ServiceId => DefinitionKeys.IdOf(_service)?.Text ?? "";

    /// <summary>The name under which it acts in the mesh.</summary>
    public string ServiceName => DefinitionKeys.SidecarOf(_service)?.Service ?? _service.Text("name") ?? ServiceId;

    /// <summary>Its own ID in the catalog.</summary>
    public string Id => IsNested ? ServiceId + "-sidecar-proxy" : ServiceId;

    /// <summary>Whether it is the <c>sidecar_service</c> of another service.</summary>
    public bool IsNested => _service.At("connect", "sidecar_service") is MapValue or ListValue;

    public bool IsGateway => DefinitionKeys.IsGateway(_service);

    public bool IsMeshGateway => Kind == "mesh-gateway";

    /// <summary>Whether its public ports are in its configuration entry, and not in its definition.</summary>
    public bool HasPortsInEntry => Kind is "ingress-gateway" or "api-gateway";

    /// <summary>Its listeners, without those whose port Consul chooses, and without Unix sockets.</summary>
    public ImmutableArray<ProxyListener> Listeners { get; }

    public IEnumerable<ProxyListener> PublicListeners => Listeners.Where(l => l.Purpose == ListenerPurpose.Public);

    /// <summary>The <c>access_logs</c> that apply to it. Empty if there are none.</summary>
    public EntryFields AccessLogs => FindSettings("access_logs").In("access_logs");

    /// <summary>All that it can call, also through routes, redirects and failovers. It can have duplicates.</summary>
    public IEnumerable<MeshTarget> Targets =>
        Upstreams
            .Select(MeshTarget.FromUpstream)
            .Concat(Listeners.SelectMany(listener => listener.Targets))
            .SelectMany(_entries.Follow);

    private string Kind => _service.Text("kind") ?? "";

    private IEnumerable<EntryFields> Upstreams => _settings[0].Items("upstreams");

    private string DefaultBind => NonEmpty(_definition["address"]) ?? NonEmpty(_service["address"]) ?? "0.0.0.0";

    private IEnumerable<ProxyListener> ListSidecarListeners()
    {
        var bind = NonEmpty(FindConfig("bind_address")) ?? DefaultBind;
        yield return Create(ListenerPurpose.Public, bind, FindConfig("bind_port") ?? _definition["port"]) with
        {
            IsOptional = FindConfig("envoy_public_listener_json") is not null,
        };
        foreach (var path in FindSettings("expose").In("expose").Items("paths"))
            yield return Create(ListenerPurpose.ExposedPath, bind, path["listener_port"]);
        if (FindSettings("mode")["mode"] is ScalarValue { Text: "transparent" } mode)
        {
            var port = FindSettings("transparent_proxy").In("transparent_proxy")["outbound_listener_port"];
            var outbound = Create(ListenerPurpose.Outbound, "127.0.0.1", port);
            if (outbound.Port == 0)
                outbound = outbound with { Port = DefaultOutboundPort, Span = mode.Span };
            yield return outbound with { Targets = [new(MeshTarget.AnyService)], IsOptional = true };
        }

        foreach (var upstream in Upstreams)
        {
            var local = NonEmpty(upstream["local_bind_address"]) ?? "127.0.0.1";
            yield return Create(ListenerPurpose.Upstream, local, upstream["local_bind_port"]) with
            {
                Targets = [MeshTarget.FromUpstream(upstream)],
                IsOptional = upstream.In("config").Has("envoy_listener_json"),
            };
        }
    }

    private IEnumerable<ProxyListener> ListGatewayListeners()
    {
        var binds = ListGatewayBinds().DistinctBy(bind => (bind.Bind, bind.Port));
        if (!HasPortsInEntry)
            return binds;
        var entry = _entries.Find(Kind, ServiceName);
        // Something else writes its entry, so the port of the definition is all that is known.
        if (entry.Map.IsEmpty)
            return binds.Select(bind => bind with { IsOptional = true });
        return from address in binds.Select(bind => bind.Bind).Distinct()
               from listener in entry.Items("listeners")
               select CreateFromEntry(address, listener);
    }

    private IEnumerable<ProxyListener> ListGatewayBinds()
    {
        if (NonEmpty(FindConfig("envoy_gateway_no_default_bind")) != "true")
            yield return Create(ListenerPurpose.Public, DefaultBind, _definition["port"]);
        var named = (FindConfig("envoy_gateway_bind_addresses") as MapValue ?? MapValue.Empty).Entries;
        if (NonEmpty(FindConfig("envoy_gateway_bind_tagged_addresses")) == "true")
            named = [.. named, .. _definition.Map("tagged_addresses").Entries];
        foreach (var bind in named.Select(entry => new EntryFields(entry.Value as MapValue ?? MapValue.Empty)))
            yield return Create(ListenerPurpose.Public, bind.Text("address"), bind["port"]);
    }

    /// <summary>
    /// Creates a gateway's listener from its entry. Consul opens only listeners that have a service, so one that may
    /// have none is optional.
    /// </summary>
    private ProxyListener CreateFromEntry(string address, EntryFields listener)
    {
        var routes = _entries
            .FindAll(listener.Text("protocol").ToLowerInvariant() + "-route")
            .Where(route => route.Items("parents").Any(IsThisListener))
            .ToList();
        EntryFields[] owners = [listener, .. routes, .. routes.SelectMany(route => route.Items("rules"))];
        var names = owners.SelectMany(owner => owner.Items("services"), (_, service) => service.Text("name")).ToList();
        var mayMatchNoRoute = listener.Has("hostname") && routes.TrueForAll(HasOtherHostnames);
        return Create(ListenerPurpose.Public, address, listener["port"]) with
        {
            Targets = [.. names.Select(name => new MeshTarget(name))],
            IsOptional = mayMatchNoRoute || names.TrueForAll(name => name == MeshTarget.AnyService),
        };

        bool IsThisListener(EntryFields parent) =>
            parent.Text("name") == ServiceName
            && (!parent.Has("section_name") || parent.Text("section_name") == listener.Text("name"));

        bool HasOtherHostnames(EntryFields route) =>
            route.Has("hostnames") && route.Scalars("hostnames").All(name => name.Text != listener.Text("hostname"));
    }

    /// <summary>The metrics listeners are optional, because Envoy opens them only after its next start.</summary>
    private IEnumerable<ProxyListener> ListMetrics()
    {
        foreach (var address in ProxyConfigKeys.MetricsListeners.Select(FindConfig).OfType<ScalarValue>())
        {
            var colon = address.Text.LastIndexOf(':');
            if (colon < 0)
                continue;
            var bind = address.Text[..colon].Trim('[', ']');
            var port = ParsePort(address.Text[(colon + 1)..]);
            yield return new ProxyListener(ListenerPurpose.Metrics, bind, port, address.Span) { IsOptional = true };
        }
    }

    private EntryFields FindSettings(string key) => _settings.FirstOrDefault(level => level.Has(key), _settings[0]);

    private Value? FindConfig(string key) =>
        _settings.Select(level => level.In("config").Map[key]).FirstOrDefault(value => value is not null);

    private static ProxyListener Create(ListenerPurpose purpose, string bind, Value? port) =>
        new(purpose, bind, ParsePort(NonEmpty(port)), port?.Span ?? default);

    private static int ParsePort(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0;

    private static string? NonEmpty(Value? value) =>
        value is ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 } scalar ? scalar.Text : null;
}
