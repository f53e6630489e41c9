using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class HttpsWithoutCertificate : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Ports.Https.Number is > 0 and <= 65535))
        {
            var settings = agent.Tls;
            // The rule certificate-without-key reports half of a pair.
            var hasFile = settings.Find(TlsSettings.Https, "cert_file") is { IsSet: true }
                || settings.Find(TlsSettings.Https, "key_file") is { IsSet: true };
            // Since 1.8.0, HTTPS can use a certificate from auto_encrypt.
            if (hasFile || settings.GetsCertificate)
                continue;
            // With verify_incoming, the agent doesn't start, and the rule tls-material-missing reports that.
            if (settings.VerifyIncoming(TlsSettings.Https) is not null)
                continue;
            report(
                agent.Ports.SpanOf("https").SpanOr(agent),
                $"All HTTPS connections to port {agent.Ports.Https} fail, because the agent has no certificate.",
                "Set `cert_file` and `key_file`, or turn off HTTPS with `ports.https: -1`."
            );
        }
    }
}
