using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Decides which agents notice a <see cref="DefaultChange"/> when they are upgraded.</summary>
public static class DefaultChangeImpact
{
    /// <summary>Whether the default changes for an agent that doesn't set the key.</summary>
    public static bool Affects(this DefaultChange change, Agent old, Agent next) =>
        change.In(old.Version) != change.In(next.Version)
        && !IsSet(change, old)
        && !IsSet(change, next)
        && UsesSetting(next, change.Key)
        && old.IsServer == next.IsServer;

    private static bool IsSet(DefaultChange change, Agent agent) =>
        agent.Config.At(change.Names.AsSpan()) is not (null or ScalarValue { Kind: ScalarKind.Null });

    private static bool UsesSetting(Agent agent, string key) =>
        key switch
        {
            "connect.enabled" => agent.IsServer && !agent.Automatic.IssuesCertificates,
            "enable_central_service_config" => HasService(agent, IsProxyOrHasOne),
            "limits.grpc_max_conns_per_client" => agent.Ports.Grpc.IsOpen || agent.Ports.GrpcTls.IsOpen,
            "limits.rpc_max_conns_per_client" or "peering.enabled" or "raft_logstore.backend" => agent.IsServer,
            "ports.grpc_tls" => agent.IsServer && agent.Ports.GrpcTls.IsOpen,
            "services.proxy.local_service_address" => BindsToIPv6(agent) && HasService(agent, HasProxyWithoutAddress),
            "services.proxy.upstreams.local_bind_address" =>
                BindsToIPv6(agent) && HasService(agent, HasUpstreamWithoutAddress),
            "telemetry.disable_compat_1.9" => !agent.Config.Map("telemetry").IsEmpty,
            "tls.defaults.tls_ecdh_curves" => TlsCurves.IsAutomatic(agent),
            "tls_min_version" => agent.Tls.IsOn && !SetsMinVersion(agent),
            "verify_outgoing" => HasOnlyCa(agent.Tls),
            _ => true,
        };

    private static bool BindsToIPv6(Agent agent) => Address.IsIPv6(agent.BindAddress ?? "");

    private static bool HasOnlyCa(TlsSettings tls) =>
        tls.HasCa(TlsSettings.Rpc) && tls.VerifyOutgoing(TlsSettings.Rpc) is null && !tls.GetsCertificate;

    private static bool HasService(Agent agent, Func<MapValue, bool> matches) =>
        AgentDefinitions.FromAgent(agent).Services.Any(matches);

    private static bool IsProxyOrHasOne(MapValue service) =>
        service["connect"] is not null || service["proxy"] is not null;

    private static bool SetsMinVersion(Agent agent) =>
        TlsSettings.Interfaces.Any(side => agent.Tls.Find(side, "tls_min_version") is not null);

    private static bool HasProxyWithoutAddress(MapValue service) =>
        ProxyOf(service) is { } proxy && !DefinitionKeys.IsSet(proxy, "local_service_address");

    private static bool HasUpstreamWithoutAddress(MapValue service) =>
        ProxyOf(service)?["upstreams"] is ListValue upstreams
        && upstreams
            .Items.OfType<MapValue>()
            .Any(u =>
                !DefinitionKeys.IsSet(u, "local_bind_address") && !DefinitionKeys.IsSet(u, "local_bind_socket_path")
            );

    private static MapValue? ProxyOf(MapValue service)
    {
        if (service.Text("kind") == "connect-proxy")
            return service.Map("proxy");
        if (service.At("connect", "sidecar_service") is MapValue sidecar)
            return sidecar.Map("proxy");
        return null;
    }
}
