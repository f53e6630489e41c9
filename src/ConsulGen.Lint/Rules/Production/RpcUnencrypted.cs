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
        report.ForHosts(
            plain,
            agent => SpanOf(agent, plain, datacenter, "verify_outgoing"),
            hosts => $"{hosts.With("connects", "connect", datacenter)} to "
                + $"servers without verified TLS. Attackers on the network can read and change tokens and data.",
            "Set `tls: { verify: full }` at the top of the inventory. For a running cluster, `consulgen plan` "
                + "shows the steps.",
            fileHelp: "Give all agents certificates. Then turn on `verify_outgoing` and "
                + "`verify_server_hostname`. When all agents have these, turn on `verify_incoming`.",
            condition: "outgoing"
        );
        var open = datacenter
            .Servers.Where(s => s.Tls.VerifyIncoming(TlsSettings.Rpc) is null && !plain.Contains(s))
            .ToList();
        report.ForHosts(
            open,
            server => SpanOf(server, open, datacenter, "verify_incoming"),
            hosts => $"{(hosts.Count == 1 ? $"{hosts} accepts" : $"The servers in {datacenter.Name} accept")} "
                + $"connections without a certificate. Anyone who can reach port {hosts.First.Ports.Server} can "
                + $"send requests.",
            "Set `tls: { verify: full }` when all agents have certificates.",
            fileHelp: "When all agents have certificates and `verify_outgoing`, turn on `verify_incoming` on the "
                + "servers.",
            condition: "incoming"
        );
        var trusting = datacenter
            .Agents.Where(a => a.Tls.VerifyServerHostname is null && !a.Automatic.RequestsConfiguration)
            .Except(plain)
            .ToList();
        report.ForHosts(
            trusting,
            agent => SpanOf(agent, trusting, datacenter, "verify_server_hostname"),
            hosts => $"{hosts.With("accepts", "accept", datacenter)} any "
                + $"certificate of the CA as a server's, because `verify_server_hostname` is off. Whoever has a "
                + $"client's certificate can join as a server, and gets all data and tokens.",
            "Set `tls: { verify: full }` when each server's certificate has the name `server.DATACENTER.DOMAIN`.",
            fileHelp: "Give each server a certificate with the name `server.DATACENTER.DOMAIN`, which no "
                + "client's certificate may have. Then turn on `verify_server_hostname` on all agents.",
            condition: "server-hostname"
        );
    }

    /// <summary>The position of the setting, or of the agent or datacenter if it is missing.</summary>
    private static SourceSpan SpanOf(Agent agent, List<Agent> all, Datacenter datacenter, string setting)
    {
        var written = agent.Tls.Find(TlsSettings.Rpc, setting)?.Value.Span ?? SourceSpan.None;
        if (written.Exists)
            return written;
        return all.Count == 1 ? agent.Span : datacenter.Span;
    }
}
