namespace ConsulGen.Audit;

internal sealed class CertificateExpires : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, certificates) in run.ReadEach(a => a.Certificates))
            foreach (var certificate in certificates)
                if (Expiry.Find(certificate, run.Now) is { } expiry)
                    run.Report(
                        certificate.IsCa
                            ? $"The CA \"{certificate.Subject}\" {expiry.When}. Agents reject each other without it."
                            : $"The agent's certificate {expiry.When}. New TLS connections fail without it.",
                        certificate.IsCa
                            ? "Let all agents trust a new CA, and then replace their certificates."
                            : "Replace the certificate, and run `consul reload`.",
                        "agents",
                        [agent.Name],
                        expiry.Severity
                    );
    }
}
