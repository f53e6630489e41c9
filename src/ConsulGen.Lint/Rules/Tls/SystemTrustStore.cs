using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SystemTrustStore : LintRule
{
    /// <summary>The trust stores of Debian, Red Hat, SUSE and Alpine, with links (Go's x509/root_linux.go).</summary>
    private static readonly string[] Stores = (
        "/etc/pki/ca-trust/extracted /etc/pki/tls/cert.pem /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem "
        + "/etc/ssl/cert.pem /etc/ssl/certs/ca-bundle.crt /etc/ssl/certs/ca-certificates.crt /var/lib/ca-certificates"
    ).Split(' ');

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Managed.DistinctConfigs.Where(a => !a.HasExternalCertificates))
            foreach (var (key, path) in AgentFiles.RequiredFiles(agent))
                if (!key.EndsWith("ca_path", StringComparison.Ordinal))
                    Check(
                        path,
                        agent.SpanOf(agent.Config.At(key.Split('.'))),
                        "Use a file that only Consul uses. If another program manages the file, set "
                            + "`tls.certificates: external`."
                    );
        if (topology.Monitoring is { CaFile: { } ca } scrape && topology.RequiredSecrets.Clusters.Any(c => c.NeedsCa))
            Check(ca, scrape.CaFileSpan, "Remove `ca_file`. The default is a file that only Prometheus uses.");

        void Check(string path, SourceSpan span, string help)
        {
            if (Stores.Any(store => StandardDirectories.IsBelow(path, store)))
                report(
                    span,
                    $"ConsulGen would replace {path}, which has the CAs that the system trusts. Other programs on the "
                        + $"host could no longer verify certificates.",
                    help
                );
        }
    }
}
