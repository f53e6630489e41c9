using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GrpcTlsPortMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Version.Has(Feature.GrpcTlsPort)))
        {
            if (agent.Ports.Grpc.IsOff || agent.Config.Map("ports")["grpc_tls"] is not null)
                continue;
            var settings = agent.Tls;
            if (FindCertificateSetting(settings) is not { } material)
                continue;
            report(
                agent.Ports.SpanOf("grpc").SpanOr(agent),
                $"Consul {agent.Version} doesn't start, because gRPC has a certificate (`{material.Key}`), but "
                    + $"`ports.grpc_tls` is not set.",
                "Set `ports.grpc_tls: 8503`. To disable gRPC over TLS, set `ports.grpc_tls: -1`.",
                cause: material.Key
            );
        }
    }

    private static TlsSetting? FindCertificateSetting(TlsSettings settings)
    {
        if (settings.Find(TlsSettings.Grpc, "cert_file") is { IsSet: true } certificate)
            return certificate;
        if (settings.GetsCertificate && settings.Find(TlsSettings.Grpc, "use_auto_cert") is { IsOn: true } auto)
            return auto;
        return null;
    }
}
