namespace ConsulGen.Core;

/// <summary>A port that a host opens, and its addresses.</summary>
/// <param name="Binds">Can contain 0.0.0.0 or ::, which mean all addresses.</param>
/// <param name="Span">The setting that contains the port. If there is none, the host.</param>
public sealed record PortBinding(Host Host, string Name, int Port, ImmutableArray<string> Binds, SourceSpan Span)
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
        (Addresses.Contains(GeneralIssues) ? [AnyAddress] : Addresses.Append(GeneralIssues)).Select(bind =>
            (Port, bind)
        );

    private const string GeneralIssues = "*";
    private const string AnyAddress = "?";

    private IEnumerable<string> Addresses =>
        Binds.Select(bind => Address.IsAny(bind) ? GeneralIssues : Address.Canonical(bind));
}

/// <summary>
/// An agent's gRPC ports. Up to 1.12, gRPC uses TLS if the agent also has an HTTPS port and a certificate; in 1.13, if
/// gRPC has a certificate; from 1.14.0 on, only on <c>grpc_tls</c>. Source: Consul's documentation "Upgrading specific
/// versions", and issues 14211 and 14668 of hashicorp/consul.
/// </summary>
public static class GrpcPorts
{
    /// <returns>For each port, whether it uses TLS.</returns>
    public static IReadOnlyDictionary<int, bool> Find(Agent agent)
    {
        var ports = new Dictionary<int, bool>();
        if (agent.Ports.Grpc is { IsOpen: true, Number: var grpc })
            ports[grpc] = IsEncrypted(agent);
        if (agent.Version.Has(Feature.GrpcTlsPort) && agent.Ports.GrpcTls is { IsOpen: true, Number: var tls })
            ports[tls] = true;
        return ports;
    }

    /// <summary>
    /// Whether proxies use a gRPC port with TLS. Schedulers such as Nomad register their own proxies. A client
    /// expects them if it turns the mesh on, and has gRPC only with TLS. Servers have that port by default.
    /// </summary>
    public static bool ServesProxiesOverTls(AgentDefinitions defined)
    {
        var agent = defined.Agent;
        foreach (var service in defined.Services)
            if (DefinitionKeys.HasProxy(service))
                return Find(agent).Values.Contains(true);
        return agent.Config.Map("connect").Flag("enabled") is true
            && !agent.IsServer
            && Find(agent) is { Count: > 0 } ports
            && !ports.Values.Contains(false);
    }

    /// <summary>
    /// The options with which <c>consul connect envoy</c> finds the port. Without them, it assumes localhost, guesses
    /// TLS from the HTTP address before 1.14.1, and needs agent:read to find the number
    /// (command/connect/envoy/envoy.go).
    /// </summary>
    public static IEnumerable<string> EnvoyOptions(Agent agent)
    {
        var ports = Find(agent);
        var name = agent.Ports.Grpc.IsOpen ? "grpc" : "grpc_tls";
        if (!ports.TryGetValue(agent.Ports[name].Number, out var usesTls))
            return [];
        var host = Listening.LocalAddressOf(agent, name);
        var address =
            (host is null ? Listening.SocketOf(agent, name) : null)
            ?? (usesTls ? "https://" : "") + Address.WithPort(host ?? agent.Address, agent.Ports[name]);
        if (address == "127.0.0.1:8502" && ports.Count == 1)
            return [];
        var caOption =
            agent.Version.Has(Feature.GrpcTlsPort) ? "-grpc-ca-file"
            : HttpApi.FromAgent(agent)?.Ca is null ? "-ca-file"
            : null;
        return
            usesTls
            && caOption is not null
            && agent.Tls.Find(TlsSettings.Grpc, "ca_file") is { IsSet: true, Value: ScalarValue ca }
            ? ["-grpc-addr", address, caOption, ca.Text]
            : ["-grpc-addr", address];
    }

    private static bool IsEncrypted(Agent agent)
    {
        if (agent.Version.Has(Feature.GrpcTlsPort))
            return false;
        var tls = agent.Version.Has(Feature.TlsStanza) ? agent.Config.Map("tls") : MapValue.Empty;
        var isNew = tls.Map("grpc")["cert_file"] is not null || tls.Map("defaults")["cert_file"] is not null;
        var hasHttps = agent.Ports.Https.IsOpen;
        return isNew
            ? hasHttps || agent.Version.Has(Feature.GrpcTlsWithoutHttps)
            : hasHttps && agent.Config["cert_file"] is not null;
    }
}
