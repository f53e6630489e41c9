namespace ConsulGen.Core;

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
