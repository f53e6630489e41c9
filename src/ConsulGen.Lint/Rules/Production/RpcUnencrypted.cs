using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RpcUnencrypted() : DatacenterRule(isForProduction: true)
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var plain = datacenter
            .Agents.Where(a => a.Tls.VerifyOutgoing(TlsSettings.Rpc) is null && !a.Automatic.RequestsConfiguration)
            .ToList();
        if (plain.Count > 0)
            report(
                SpanOf(plain, datacenter, "verify_outgoing"),
                $"{AgentNames.Describe(plain, datacenter)} {(plain.Count == 1 ? "connects" : "connect")} to "
                    + $"servers without verified TLS. Attackers on the network can read and change tokens and data.",
                "Set `tls: { verify: full }` at the top of the inventory. For a running cluster, `consulgen plan` "
                    + "shows the steps.",
                fileHelp: "Give all agents certificates. Then turn on `verify_outgoing` and "
                    + "`verify_server_hostname`. When all agents have these, turn on `verify_incoming`."
            );
        var open = datacenter
            .Servers.Where(s => s.Tls.VerifyIncoming(TlsSettings.Rpc) is null && !plain.Contains(s))
            .ToList();
        if (open.Count > 0)
            report(
                SpanOf(open, datacenter, "verify_incoming"),
                $"{(open.Count == 1 ? $"{open[0].Name} accepts" : $"The servers in {datacenter.Name} accept")} "
                    + $"connections without a certificate. Anyone who can reach port {open[0].Ports.Server} can "
                    + $"send requests.",
                "Set `tls: { verify: full }` when all agents have certificates.",
                fileHelp: "When all agents have certificates and `verify_outgoing`, turn on `verify_incoming` on the "
                    + "servers."
            );
        var trusting = datacenter
            .Agents.Where(a => a.Tls.VerifyServerHostname is null && !a.Automatic.RequestsConfiguration)
            .Except(plain)
            .ToList();
        if (trusting.Count > 0)
            report(
                SpanOf(trusting, datacenter, "verify_server_hostname"),
                $"{AgentNames.Describe(trusting, datacenter)} {(trusting.Count == 1 ? "accepts" : "accept")} any "
                    + $"certificate of the CA as a server's, because `verify_server_hostname` is off. Whoever has a "
                    + $"client's certificate can join as a server, and gets all data and tokens.",
                "Set `tls: { verify: full }` when each server's certificate has the name `server.DATACENTER.DOMAIN`.",
                fileHelp: "Give each server a certificate with the name `server.DATACENTER.DOMAIN`, which no "
                    + "client's certificate may have. Then turn on `verify_server_hostname` on all agents."
            );
    }

    /// <summary>The position of the setting, or of the agent or datacenter if it is missing.</summary>
    private static SourceSpan SpanOf(List<Agent> agents, Datacenter datacenter, string setting)
    {
        var written = agents[0].Tls.Find(TlsSettings.Rpc, setting)?.Value.Span ?? SourceSpan.None;
        if (written.Exists)
            return written;
        if (agents.Count == 1)
            return agents[0].Span;
        return datacenter.Span;
    }
}
