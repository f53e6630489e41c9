namespace ConsulGen.Lint;

/// <remarks>
/// gRPC is off by default, except <c>grpc_tls</c> on servers: Consul's documentation "Envoy proxy configuration".
/// </remarks>
internal sealed class ProxyWithoutGrpc()
    : MeshRule("proxy-without-grpc", Severity.Warning, "A mesh proxy can't connect to its agent over gRPC")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            if (!defined.Agent.Version.Has(Feature.EnvoyConfiguration) || GrpcPorts.Find(defined.Agent).Count > 0)
                continue;
            if (
                (
                    defined.Services.FirstOrDefault(DefinitionKeys.IsGateway)
                    ?? defined.Services.FirstOrDefault(DefinitionKeys.HasProxy)
                )
                is not { } service
            )
                continue;
            report(
                service.Span.SpanOr(defined.Agent),
                $"The proxy of {DefinitionKeys.Describe(service)} gets no configuration, because the agent's gRPC port "
                    + $"is off.",
                defined.Agent.Version.Has(Feature.GrpcTlsPort)
                    ? "Set `ports.grpc: 8502`, or `ports.grpc_tls: 8503` for TLS."
                    : "Set `ports.grpc: 8502`."
            );
        }
    }
}
