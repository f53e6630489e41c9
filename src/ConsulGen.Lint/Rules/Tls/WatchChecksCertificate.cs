namespace ConsulGen.Lint;

/// <remarks><c>APIConfig</c> in agent/config/runtime.go. Tried with 1.21.4.</remarks>
internal sealed class WatchChecksCertificate()
    : LintRule("watch-checks-certificate", Severity.Info, "Watches need the agent's address in its certificate")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
            if (
                agent.Watches.Any()
                && agent.Ports["https"] > 0
                && agent.Tls.Find("https", "verify_outgoing") is { Value: ScalarValue { Text: "true" } }
                && agent.Tls.Find("https", "cert_file") is { } certificate
                && agent.DeclaredConfig.At(certificate.Key.Split('.')) is not null
                && Listening.BindsOf(agent, "https")?.FirstOrDefault(b => !Address.IsAny(b)) is { } first
                && !Address.IsLoopback(first)
            )
                report(
                    Listening.SpanOf(agent, "https").PlaceOr(agent),
                    "Watches call their agent at its first HTTPS address. If its certificate lacks this address, they "
                        + "fail with \"x509: certificate is valid for 127.0.0.1\".",
                    "Put 127.0.0.1 first, such as `\"127.0.0.1 ${address}\"`. Or add the address to the certificate."
                );
    }
}
