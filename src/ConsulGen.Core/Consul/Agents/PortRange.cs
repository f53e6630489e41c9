namespace ConsulGen.Core;

/// <summary>
/// A range of ports from which an agent chooses. Source: agent/config/default.go, the same in all releases that have
/// the range.
/// </summary>
public sealed class PortRange
{
    private readonly int _first;
    private readonly int _last;

    private PortRange(string name)
    {
        (FirstKey, LastKey) = (name + "_min_port", name + "_max_port");
        (_first, _last) = (Default(FirstKey), Default(LastKey));
    }

    public static PortRange Sidecars { get; } = new("sidecar");

    public static ImmutableArray<PortRange> All { get; } = [new("expose"), new("proxy"), Sidecars];

    /// <summary>Relative to <c>ports</c>.</summary>
    public string FirstKey { get; }

    public string LastKey { get; }

    /// <summary>Consul treats all values below 1 as off (tried with 1.6.5 to 1.10.11).</summary>
    public (int First, int Last) Find(Agent agent)
    {
        var ports = agent.Config.Map("ports");
        return (Math.Max(ports.Number(FirstKey) ?? _first, 0), Math.Max(ports.Number(LastKey) ?? _last, 0));
    }

    /// <summary>The number of ports. 0 if the range is off.</summary>
    public int CountFor(Agent agent) =>
        Find(agent) is var (first, last) && first > 0 ? Math.Max(last - first + 1, 0) : 0;

    /// <summary>
    /// The first and last default port of each range that an agent with moved ports uses: if it sets one end of the
    /// range, or if it has sidecars. Another agent on the machine would choose the same ports.
    /// </summary>
    public static IEnumerable<(string Key, int Port)> InUse(
        ConsulVersion version,
        MapValue ports,
        ImmutableArray<Service> services
    ) =>
        All.Where(r =>
                AgentKeys.Instance.Find("ports.", r.FirstKey)?.IsKnownTo(version) is true
                && (
                    (ports.Number(r.FirstKey) ?? ports.Number(r.LastKey)) is not null
                    || (r == Sidecars && services.Any(s => IsChosenByConsul(s.Definition)))
                )
            )
            .SelectMany(r => new[] { (r.FirstKey, r._first), (r.LastKey, r._last) });

    /// <summary>Whether the service has a sidecar whose port Consul chooses.</summary>
    public static bool IsChosenByConsul(MapValue service) =>
        service.At("connect", "sidecar_service") switch
        {
            MapValue sidecar => sidecar.Number("port") is not > 0,
            ListValue => true,
            _ => false,
        };

    private static int Default(string key) =>
        int.Parse(AgentKeys.Instance.Find("ports.", key)!.Default!, CultureInfo.InvariantCulture);
}

/// <summary>
/// The ports that an agent's sidecars and gateways open: their own port, those of exposed paths and metrics, and one
/// for each upstream (agent/xds/listeners.go). Ports that Consul chooses are free, so they aren't included.
/// </summary>
public static class ProxyPorts
{
    public static IEnumerable<(string Name, ScalarValue Port, string Bind)> List(Agent agent)
    {
        foreach (var service in agent.Services)
        {
            if (!DefinitionKeys.HasProxy(service.Definition))
                continue;
            var (definition, id) = (service.Definition, service.Id);
            if (definition.Map("connect")["sidecar_service"] is MapValue sidecar)
                foreach (
                    var port in List(
                        sidecar,
                        $"the sidecar of \"{id}\"",
                        Bind(sidecar) ?? definition.Text("address") ?? "0.0.0.0"
                    )
                )
                    yield return port;
            if (definition.Text("kind") is { Length: > 0 } kind)
                foreach (
                    var port in List(
                        definition,
                        $"\"{id}\"",
                        Bind(definition) ?? (kind == "connect-proxy" ? "0.0.0.0" : agent.Address)
                    )
                )
                    yield return port;
        }
    }

    private static IEnumerable<(string Name, ScalarValue Port, string Bind)> List(
        MapValue proxy,
        string name,
        string bind
    )
    {
        var opened = new HashSet<string>(StringComparer.Ordinal);
        var settings = proxy.Map("proxy");
        if ((Number(settings.At("config", "bind_port")) ?? Number(proxy["port"])) is { } own)
            yield return (name, own, bind);
        foreach (var path in new EntryFields(settings.Map("expose")).Items("paths"))
            if (Number(path["listener_port"]) is { } port && opened.Add(port.Text))
                yield return ($"an exposed path of {name}", port, bind);
        foreach (var key in ProxyConfigKeys.MetricsListeners)
            if (settings.At("config", key) is ScalarValue metrics && metrics.Text.Split(':') is [var host, var number])
                yield return (
                    $"the metrics of {name}",
                    new ScalarValue(ScalarKind.Integer, number) { Origin = metrics.Origin },
                    host
                );
        if (settings["mode"] is ScalarValue { Text: "transparent" } mode && bind == "0.0.0.0")
            yield return (
                $"the transparent mode of {name}",
                Number(settings.At("transparent_proxy", "outbound_listener_port"))
                    ?? new ScalarValue(ScalarKind.Integer, "15001") { Origin = mode.Origin },
                "127.0.0.1"
            );
        opened.Clear();
        if (proxy.Map("proxy")["upstreams"] is not ListValue upstreams)
            yield break;
        // Another rule reports two upstreams with the same port.
        foreach (var upstream in upstreams.Items.OfType<MapValue>())
            if (Number(upstream["local_bind_port"]) is { } port && opened.Add(port.Text))
                yield return ($"an upstream of {name}", port, upstream.Text("local_bind_address") ?? "127.0.0.1");
    }

    private static string? Bind(MapValue proxy) =>
        proxy.Map("proxy").Map("config").Text("bind_address") ?? proxy.Text("address");

    private static ScalarValue? Number(Value? value) =>
        value is ScalarValue { Kind: ScalarKind.Integer, HasPlaceholders: false, Text: not "0" } number ? number : null;
}
