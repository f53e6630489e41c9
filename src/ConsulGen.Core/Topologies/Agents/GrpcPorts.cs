using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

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

    /// <summary>Whether <c>ports.grpc</c> uses TLS.</summary>
    internal static bool IsEncrypted(Agent agent)
    {
        if (agent.Version.Has(Feature.GrpcTlsPort))
            return false;
        var tls = agent.Version.Has(Feature.TlsStanza) ? agent.Config.Map("tls") : MapValue.Empty;
        var hasCertificateInTlsBlock =
            tls.Map("grpc")["cert_file"] is not null || tls.Map("defaults")["cert_file"] is not null;
        var hasHttps = agent.Ports.Https.IsOpen;
        return hasCertificateInTlsBlock
            ? hasHttps || agent.Version.Has(Feature.GrpcTlsWithoutHttps)
            : hasHttps && agent.Config["cert_file"] is not null;
    }
}
