using ConsulGen.Core.Consul;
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
    }

    /// <summary>
    /// The ports of the host's sidecars and gateways. Ports that Consul chooses are left out, because it chooses free
    /// ones.
    /// </summary>
    public static IEnumerable<PortBinding> FindForProxies(Host host, ServiceMesh mesh)
    {
        if (host is not Agent agent)
            yield break;
        foreach (var proxy in mesh.ProxiesOf(agent))
        {
            // A transparent proxy with an address of its own has its own network and loopback. Its outbound listener
            // can't collide with a port of the host, so it is left out.
            var hasOwnNetwork = proxy.PublicListeners.Any(listener => !Address.IsAny(listener.Bind));
            // Equal listeners count once, because other rules report two upstreams, or two listeners of a configuration
            // entry, with the same port.
            foreach (var (purpose, bind, port, span) in proxy.Listeners.DistinctBy(l => (l.Purpose, l.Bind, l.Port)))
                if (purpose != ListenerPurpose.Outbound || !hasOwnNetwork)
                    yield return new PortBinding(agent, Describe(proxy, purpose), port, [bind], span.SpanOr(agent));
        }

        foreach (var app in agent.Apps.Where(app => app.Preset == AppPreset.Envoy))
            if (app.Settings.PositiveNumber("admin_port") is { } port)
                yield return new PortBinding(agent, $"the admin port of {app.Name}", port, ["127.0.0.1"], agent.Span);
    }

    /// <summary>The ports of the sites on a machine. Each counts once, because sites can share a port.</summary>
    public static IEnumerable<PortBinding> FindForSites(IEnumerable<Host> hosts) =>
        (
            from host in hosts
            from port in host.Site?.Ports ?? []
            let name = port == host.Site!.Port ? "the site" : "the site's redirect"
            select new PortBinding(host, name, port, ["0.0.0.0"], host.Site!.SpanOf("listen"))
        ).DistinctBy(binding => binding.Port);

    private static string Describe(MeshProxy proxy, ListenerPurpose purpose)
    {
        var name = proxy.IsNested ? $"the sidecar of \"{proxy.ServiceId}\"" : $"\"{proxy.ServiceId}\"";
        return purpose switch
        {
            ListenerPurpose.Upstream => $"an upstream of {name}",
            ListenerPurpose.Outbound => $"the transparent mode of {name}",
            ListenerPurpose.ExposedPath => $"an exposed path of {name}",
            ListenerPurpose.Metrics => $"the metrics of {name}",
            _ => proxy.HasPortsInEntry ? $"a listener of the gateway {proxy.ServiceId}" : name,
        };
    }

    private static IEnumerable<PortBinding> Find(LoadBalancer balancer) =>
        balancer.Listeners.Select(l => new PortBinding(
            balancer,
            $"the `{l.Name.Name}` listener for {l.Role.Key}",
            l.Port,
            l.Binds,
            l.Span
        ));

    /// <summary>
    /// The keys by which a search finds this binding: its port on each address, and its port on any address. Every port
    /// of Consul uses TCP, some also UDP, so the protocol doesn't matter.
    /// </summary>
    public IEnumerable<(int Port, string Bind)> Keys =>
        Addresses.Append(SomeAddressMarker).Select(bind => (Port, bind));

    /// <summary>
    /// The keys of bindings that conflict with this one: the same address, all addresses, or any address if this one
    /// needs all.
    /// </summary>
    public IEnumerable<(int Port, string Bind)> ConflictingKeys =>
        ConflictingAddresses.Select(bind => (Port, bind));

    private IEnumerable<string> ConflictingAddresses =>
        Addresses.Contains(AllAddressesMarker) ? [SomeAddressMarker] : Addresses.Append(AllAddressesMarker);

    /// <summary>Stands for 0.0.0.0 and :: in a key.</summary>
    private const string AllAddressesMarker = "*";

    /// <summary>Every binding has a key with this marker, so that a binding on all addresses finds it.</summary>
    private const string SomeAddressMarker = "?";

    private IEnumerable<string> Addresses =>
        Binds.Select(bind => Address.IsAny(bind) ? AllAddressesMarker : Address.Canonical(bind));
}
