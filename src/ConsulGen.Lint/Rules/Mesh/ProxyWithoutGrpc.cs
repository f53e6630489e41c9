using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// gRPC is off by default, except <c>grpc_tls</c> on servers: Consul's documentation "Envoy proxy configuration".
/// </remarks>
internal sealed class ProxyWithoutGrpc : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            if (!defined.Agent.Version.Has(Feature.EnvoyConfiguration) || GrpcPorts.Find(defined.Agent).Count > 0)
                continue;
            var gateway = defined.Services.FirstOrDefault(DefinitionKeys.IsGateway);
            var service = gateway ?? defined.Services.FirstOrDefault(DefinitionKeys.HasProxy);
            if (service is null)
                continue;
            report(
                service.Span.SpanOr(defined.Agent),
                $"The proxy of {DefinitionKeys.Describe(service)} gets no configuration, because the agent's gRPC port "
                    + $"is off.",
                "Set `agent.ports.grpc: 8502` and `agent.addresses.grpc: 127.0.0.1`."
                    + (defined.Agent.Version.Has(Feature.EnvoyUnits) ? " Or set `envoy: true`." : ""),
                fileHelp: "Set `ports.grpc: 8502` and `addresses.grpc: 127.0.0.1`."
            );
        }
    }
}
