using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// The service mesh CA signs these certificates, and no file on the host contains it (tlsutil/config.go, 1.5.2 to
/// 1.21).
/// </remarks>
internal sealed class AutoEncryptWithoutHttp : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        CheckWatches(topology, report);
        var closed = topology.Agents.Where(HasOnlyHttpsWithMeshCertificate).ToList();
        if (closed is not [var client, ..])
            return;
        var ca = client.Tls.Find(TlsSettings.Https, "ca_file")?.Value.ToString() ?? "their CA file";
        report.ForHosts(
            closed,
            agent => agent.SpanOf(agent.Config.Map("auto_encrypt")["tls"]!),
            hosts => $"Apps and commands such as `consul members` fail on {hosts}, unless {ca} contains "
                + $"the root certificate of the service mesh. They must use HTTPS, and with `auto_encrypt`, the mesh's "
                + $"CA signs the agent's certificate.",
            "Turn on plain HTTP for local commands: remove `ports.http: -1`. Or set `tls.clients: files`, which "
                + "gives clients certificate files that the commands trust."
                + (client.HasExternalCertificates ? $" Or keep the mesh's current root in {ca}." : ""),
            fileHelp: "Turn on plain HTTP for local commands: remove `ports.http: -1`.",
            condition: "commands"
        );
    }

    private static bool HasOnlyHttpsWithMeshCertificate(Agent agent)
    {
        if (agent.IsServer || !agent.Automatic.RequestsCertificate || agent.Tls.HasCertificate(TlsSettings.Https))
            return false;
        return HttpApi.FromAgent(agent) is { } api && api.Address.StartsWith("https:", StringComparison.Ordinal);
    }

    /// <remarks>
    /// Watches prefer HTTPS, and verify its certificate if <c>verify_outgoing</c> is on: APIConfig in
    /// agent/config/runtime.go. Tried with 1.8.4 and 1.21.4.
    /// </remarks>
    private static void CheckWatches(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
        {
            if (agent.IsServer || agent.WatchesSetting is not { } watches || !agent.Ports.Https.IsOpen)
                continue;
            var usesMeshCertificate = agent.Tls.GetsCertificate && !agent.Tls.HasCertificate(TlsSettings.Https);
            if (usesMeshCertificate && agent.Tls.VerifyOutgoing(TlsSettings.Https) is not null)
                report(
                    agent.SpanOf(watches),
                    "These watches never run. They connect to the agent's HTTPS port and trust only `ca_file`, but the "
                        + "agent gets its certificate from the service mesh CA.",
                    "Set `ports.https: -1` on these clients, so that watches use plain HTTP. Or set `tls.clients: "
                        + "files` to use certificate files.",
                    fileHelp: "Set `ports.https: -1` on these clients, so that watches use plain HTTP.",
                    condition: "watches"
                );
        }
    }
}
