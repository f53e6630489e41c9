namespace ConsulGen.Lint;

/// <remarks>File names: command/tls/cert/create and command/tls/ca/create. Tried with 1.21.4.</remarks>
internal sealed partial class WrongTlsFile()
    : LintRule("wrong-tls-file", Severity.Warning, "The name of a TLS file shows that it has the wrong content")
{
    /// <summary>The public CAs of Debian and Red Hat.</summary>
    private static readonly ImmutableArray<string> PublicCas =
    [
        "/etc/ssl/certs/ca-certificates.crt",
        "/etc/ssl/certs/ca-bundle.crt",
        "/etc/pki/tls/certs/ca-bundle.crt",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => !a.Tls.IsEmpty))
        {
            foreach (var side in TlsSettings.Interfaces)
                CheckFormats(agent, side, report);
            if (agent.IsServer)
                CheckServer(topology, agent, report);
        }
    }

    private static void CheckFormats(Agent agent, string side, Report report)
    {
        foreach (var key in (ReadOnlySpan<string>)["ca_file", "cert_file", "key_file"])
        {
            if (agent.Tls.Find(side, key) is not { Value: ScalarValue file } setting)
                continue;
            if (file.Text.Split('.') is [_, .., "der" or "jks" or "p12" or "pfx"])
                report(
                    agent.PlaceOf(file),
                    $"The agent doesn't start, because `{setting.Key}` must be a file in PEM format.",
                    "Convert the file to PEM with `openssl`."
                );
            else if (key != "key_file" && PrivateKeyName().IsMatch(file.Text))
                report(
                    agent.PlaceOf(file),
                    $"The agent doesn't start, because `{setting.Key}` is a private key, but must be a certificate.",
                    "Use the file of the certificate here. A key belongs in `key_file`."
                );
        }
    }

    private static void CheckServer(Topology topology, Agent server, Report report)
    {
        var tls = server.Tls;
        var expected = $"{server.Datacenter}-server-{DnsService.DomainOf(server)}";
        if (
            tls.VerifyServerHostname is not null
            && tls.Find(TlsSettings.Rpc, "cert_file")?.Value is ScalarValue certificate
            && CertificateName().Match(certificate.Text) is { Success: true } name
            // Other names, such as web-server-eu-1.pem, don't come from Consul.
            && name.Groups["dc"].Value is var datacenter
            && (datacenter == "dc1" || topology.Datacenters.Any(d => d.Name == datacenter))
            && (name.Groups["domain"].Value == "consul" || name.Groups["domain"].Value == DnsService.DomainOf(server))
            && !name.Groups["owner"].Value.Equals(expected, StringComparison.OrdinalIgnoreCase)
        )
            report(
                server.PlaceOf(certificate),
                $"Agents reject the servers in {server.Datacenter}. The name of this certificate shows that it is "
                    + $"not for `server.{server.Datacenter}.{DnsService.DomainOf(server)}`.",
                $"Create one with `consul tls cert create -server -dc {server.Datacenter} -domain "
                    + $"{DnsService.DomainOf(server)}`."
            );
        if (
            tls.VerifyIncoming(TlsSettings.Rpc) is not null
            && tls.Find(TlsSettings.Rpc, "ca_file")?.Value is ScalarValue ca
            && PublicCas.Contains(ca.Text)
        )
            report(
                server.PlaceOf(ca),
                "Servers accept every certificate of a public CA, because `ca_file` is the system's list of CAs.",
                "Use a file that contains only the CA of your cluster."
            );
    }

    [GeneratedRegex(@"(?:-\d+-key\.pem|-agent-ca-key\.pem|/privkey\.pem|\.key)\z")]
    private static partial Regex PrivateKeyName();

    [GeneratedRegex(@"/(?<owner>(?<dc>[^/]{1,64})-(?:server|client|cli)-(?<domain>[^/]+))-\d+\.pem\z")]
    private static partial Regex CertificateName();
}
