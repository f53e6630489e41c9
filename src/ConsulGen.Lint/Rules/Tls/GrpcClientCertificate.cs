using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GrpcClientCertificate : LintRule
{
    /// <remarks>The old settings outside <c>tls</c> don't affect gRPC.</remarks>
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            if (!agent.Version.Has(Feature.TlsStanza) || !GrpcPorts.ServesProxiesOverTls(defined))
                continue;
            var tls = agent.Tls;
            if (tls.VerifyIncoming(TlsSettings.Grpc) is not { } setting || !tls.HasCertificate(TlsSettings.Grpc))
                continue;
            report(
                agent.SpanOf(setting.Value),
                $"Sidecar proxies get no configuration, because `{setting.Key}` requires a client certificate for "
                    + $"gRPC. The proxies have no such certificate.",
                setting.Stanza == TlsSettings.Grpc
                    ? $"Set `{setting.Key}: false`."
                    : "Set `agent.tls.grpc.verify_incoming: false`."
            );
        }
    }
}
