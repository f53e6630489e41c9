namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 6542 and 10643.</remarks>
internal sealed class MeshCaExpires : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (index, certificate) in (run.Read(datacenter.MeshCertificates) ?? []).Index())
            // The first certificate is the root. The others are intermediates, which Consul renews after half of their
            // life.
            if (Expiry.Find(certificate, run.Now, isRenewed: index > 0) is { } expiry)
                run.Report(
                    $"The {(index == 0 ? "root" : "intermediate")} certificate of the service mesh {expiry.When}. "
                        + "Proxies, and clients with `auto_encrypt`, can't connect without it.",
                    index == 0
                        ? "Rotate the root with `consul connect ca set-config`."
                        : "Consul should have renewed it. The leader's log says why it didn't.",
                    expiry.Severity
                );
    }
}
