namespace ConsulGen.Lint;

/// <remarks>
/// As a client, Envoy uses TLS 1.2 at most unless its configuration allows more, and <c>consul connect envoy</c>
/// doesn't change that: github.com/hashicorp/consul issue 21767.
/// </remarks>
internal sealed class GrpcTlsTooNew()
    : LintRule("grpc-tls-too-new", Severity.Warning, "Proxies don't support the required TLS version")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            if (!GrpcPorts.ServesProxiesOverTls(defined))
                continue;
            if (agent.Tls.RequiresTls13(TlsSettings.Grpc) is not { } setting)
                continue;
            report(
                agent.PlaceOf(setting.Value),
                $"Sidecar proxies get no configuration, because `{setting.Key}` requires TLS 1.3, but the proxies "
                    + $"support only TLS 1.2.",
                !agent.Version.Has(Feature.TlsStanza) ? "Set it to `tls12`."
                    : setting.Stanza == TlsSettings.Grpc ? "Set it to `TLSv1_2`."
                    : "Set `tls.grpc.tls_min_version: TLSv1_2`."
            );
        }
    }
}
