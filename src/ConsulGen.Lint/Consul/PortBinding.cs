using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A port that a host opens, and its addresses.</summary>
/// <param name="Binds">Can contain 0.0.0.0 or ::, which mean all addresses.</param>
/// <param name="Span">The setting that contains the port. If there is none, the host.</param>
internal sealed record PortBinding(Host Host, string Name, int Port, ImmutableArray<string> Binds, SourceSpan Span)
{
    public static IEnumerable<PortBinding> Find(Host host) =>
        host switch
        {
            Agent agent => Find(agent),
            LoadBalancer balancer => Find(balancer),
            _ => [],
        };

    private static IEnumerable<PortBinding> Find(Agent agent)
    {
        foreach (var name in PortName.All)
        {
            var port = agent.Ports[name.Name].Number;
            if (port < 1)
                continue;
            var span = agent.Ports.SpanOf(name.Name);
            // If only the host can know the addresses, assume all. An agent that listens only on sockets or not at all
            // has no port.
            var binds = Listening.BindsOf(agent, name.Name) ?? ["0.0.0.0"];
            if (!binds.IsEmpty)
                yield return new PortBinding(agent, name.Name, port, binds, span.Exists ? span : agent.Span);
        }

        foreach (var (name, port, bind) in ProxyPorts.List(agent))
            if (int.TryParse(port.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                yield return new PortBinding(agent, name, number, [bind], port.Span.Exists ? port.Span : agent.Span);
    }

    private static IEnumerable<PortBinding> Find(LoadBalancer balancer) =>
        balancer.Listeners.Select(l => new PortBinding(
            balancer,
            $"the `{l.Name.Name}` listener for {l.Role.Key}",
            l.Port,
            balancer.Addresses,
            l.Span
        ));

    /// <summary>
    /// The keys by which a search finds this binding: its port on each address, and its port on any address. Every port
    /// of Consul uses TCP, some also UDP, so the protocol doesn't matter.
    /// </summary>
    public IEnumerable<(int Port, string Bind)> Keys => Addresses.Append(AnyAddress).Select(bind => (Port, bind));

    /// <summary>
    /// The keys of bindings that conflict with this one: the same address, all addresses, or any address if this one
    /// needs all.
    /// </summary>
    public IEnumerable<(int Port, string Bind)> ConflictingKeys =>
        (Addresses.Contains(GeneralIssues) ? [AnyAddress] : Addresses.Append(GeneralIssues)).Select(bind => (Port, bind)
        );

    private const string GeneralIssues = "*";
    private const string AnyAddress = "?";

    private IEnumerable<string> Addresses =>
        Binds.Select(bind => Address.IsAny(bind) ? GeneralIssues : Address.Canonical(bind));
}

/// <summary>
/// The ports that an agent's sidecars and gateways open: their own port, those of exposed paths and metrics, and one
/// for each upstream (agent/xds/listeners.go). Ports that Consul chooses are free, so they aren't included.
/// </summary>
internal static class ProxyPorts
{
    public static IEnumerable<(string Name, ScalarValue Port, string Bind)> List(Agent agent)
    {
        foreach (var service in agent.Services)
        {
            if (!DefinitionKeys.HasProxy(service.Definition))
                continue;
            var definition = service.Definition;
            var id = service.Id;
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
        var opened = new HashSet<string>();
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
