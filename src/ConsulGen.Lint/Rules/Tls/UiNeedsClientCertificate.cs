namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 1986 and 2231.</remarks>
internal sealed class UiNeedsClientCertificate()
    : LintRule("ui-needs-client-certificate", Severity.Info, "Browsers need a client certificate to open the web UI")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
            if (
                agent.UiSetting is not null
                && agent.Ports["https"] > 0
                && !Listening.IsLocalOnly(agent, "https")
                && agent.Tls.VerifyIncoming(TlsSettings.Https) is { } setting
            )
                report(
                    agent.PlaceOf(setting.Value),
                    $"Browsers can't open the web UI of {agent.Name}, because `{setting.Key}` demands a client "
                        + $"certificate.",
                    agent.Version.Has(Feature.TlsStanza)
                        ? "Set `tls.https.verify_incoming: false`, or install certificates in the browsers."
                        : "Use `verify_incoming_rpc` instead, or install certificates in the browsers."
                );
    }
}
