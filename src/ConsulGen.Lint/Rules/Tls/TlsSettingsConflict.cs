using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TlsSettingsConflict : LintRule
{
    private const int StandardServerPort = 8300;

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Agents.All(a => a.Tls.IsEmpty))
                continue;
            var agents = datacenter.Agents.Where(IsKnown).Select(a => new RpcPeer(a)).ToList();
            var servers = agents.Where(a => a.Agent.IsServer).ToList();
            Compare(agents, [.. servers.Where(s => !s.FailsToStart)], report);
            CheckAutoEncryptClients(
                agents.Where(a => !a.Agent.IsServer && a.Agent.Automatic.RequestsCertificate),
                servers,
                report
            );
        }

        // One server for each datacenter, because the loop above compares all agents in a datacenter.
        var federated = topology
            .Datacenters.SelectMany(d => d.Servers.Where(s => IsKnown(s) && WanJoins.IsJoined(s)).Take(1))
            .Select(s => new RpcPeer(s))
            .ToList();
        Compare(federated, [.. federated.Where(s => !s.FailsToStart)], report);
    }

    private static bool IsKnown(Agent agent) => InventoryScope.Shows(agent, !agent.Tls.IsEmpty);

    private static void Compare(List<RpcPeer> callers, List<RpcPeer> servers, Report report)
    {
        // Two servers of each kind are enough, because a caller needs only one that isn't the caller itself.
        var strict = servers.Where(s => s.VerifyIncoming is not null).Take(2).ToList();
        var withoutCertificate = servers.Where(s => !s.Calls.HasCertificate).Take(2).ToList();
        var plain = FindCallers(callers, strict, c => !c.Calls.PrefersTls).ToList();
        var unknown = FindCallers(callers, strict, c => c.Calls is { PrefersTls: true, PresentsCertificate: false })
            .ToList();
        // Without TLS, connections fail in both directions. One finding is enough.
        var verifying = plain.Count > 0
            ? []
            : FindCallers(callers, withoutCertificate, c => c.VerifyOutgoing is not null).ToList();
        ReportConflict(
            plain,
            c => c.Agent.SpanOf(null),
            "don't use TLS",
            strict,
            s => s.VerifyIncoming,
            "accepts only connections with a certificate",
            "On the hosts without TLS, set `ca_file`, `cert_file`, `key_file` and `verify_outgoing: true`. Clients can "
                + "use `auto_encrypt.tls: true` instead of `cert_file` and `key_file`.",
            report
        );
        ReportConflict(
            unknown,
            c => c.Agent.SpanOf(c.VerifyOutgoing?.Value),
            "have no certificate",
            strict,
            s => s.VerifyIncoming,
            "accepts only connections with a certificate",
            "Set `cert_file` and `key_file`. On clients, `auto_encrypt.tls: true` can replace `cert_file` and "
                + "`key_file`.",
            report
        );
        ReportConflict(
            verifying,
            c => c.Agent.SpanOf(c.VerifyOutgoing?.Value),
            "require TLS",
            withoutCertificate,
            _ => null,
            "has no certificate",
            "Set `cert_file` and `key_file` on all servers.",
            report
        );
    }

    /// <summary>Callers of this kind that connect to one of the servers, other than themselves.</summary>
    private static IEnumerable<RpcPeer> FindCallers(
        List<RpcPeer> callers,
        List<RpcPeer> servers,
        Func<RpcPeer, bool> kind
    ) => callers.Where(c => kind(c) && !c.FailsToStart && servers.Exists(s => !ReferenceEquals(s, c)));

    private static void ReportConflict(
        List<RpcPeer> callers,
        Func<RpcPeer, SourceSpan> place,
        string what,
        List<RpcPeer> servers,
        Func<RpcPeer, TlsSetting?> why,
        string but,
        string help,
        Report report
    )
    {
        if (callers.Count == 0)
            return;
        var server = servers.First(s => !ReferenceEquals(s, callers[0]));
        var span = place(callers[0]);
        var places = callers.DistinctBy(c => c.Agent.BundlePath).ToDictionary(c => c.Agent.BundlePath, place);
        var other = server.Agent.SpanOf(why(server)?.Value);

        report.ForHosts(
            callers.Select(caller => caller.Agent),
            agent => places[agent.BundlePath],
            hosts => $"{hosts} can't connect to {server.Agent.Name}. "
                + $"{(hosts.Count == 1 ? $"{hosts} {Singular(what)}" : $"These hosts {what}")}, but "
                + $"{server.Agent.Name}{(other == span ? "" : $" (at {other.Describe(span)})")} {but}.",
            help
        );
    }

    private static void CheckAutoEncryptClients(IEnumerable<RpcPeer> clients, List<RpcPeer> servers, Report report)
    {
        if (servers.Count == 0)
            return;
        var issuerPorts = servers
            .Where(s => s.Agent.Automatic.IssuesCertificates)
            .Select(s => s.Agent.Ports.Server.Number)
            .ToHashSet();
        foreach (var client in clients)
        {
            // The client connects to the servers at its own ports.server. Tested with 1.8.4 and 1.10.11.
            var port = client.Agent.Config.Map("ports").Number("server") ?? StandardServerPort;
            if (issuerPorts.Contains(port))
                continue;
            report(
                client.Agent.SpanOf(client.Agent.Config.At("auto_encrypt", "tls")),
                issuerPorts.Count == 0
                    ? $"Clients with `auto_encrypt.tls` don't start, because no server in {client.Agent.Datacenter} "
                        + "issues certificates."
                    : $"Clients with `auto_encrypt.tls` don't start. They connect to port {port} (`ports.server`), "
                        + $"but servers in {client.Agent.Datacenter} use another port.",
                issuerPorts.Count == 0
                    ? "Set `auto_encrypt.allow_tls: true` on the servers."
                    : "Set `ports.server` of the clients to the port of the servers.",
                condition: "auto-encrypt"
            );
        }
    }

    private static string Singular(string what) =>
        what.Replace("don't use", "doesn't use", StringComparison.Ordinal)
            .Replace("have", "has", StringComparison.Ordinal)
            .Replace("require", "requires", StringComparison.Ordinal);

    /// <summary>An agent with the TLS settings of its RPC connections.</summary>
    private sealed class RpcPeer(Agent agent)
    {
        public Agent Agent => agent;

        public RpcTls Calls { get; } = RpcTls.FromAgent(agent);

        public TlsSetting? VerifyIncoming { get; } = agent.IsServer ? agent.Tls.VerifyIncoming(TlsSettings.Rpc) : null;

        public TlsSetting? VerifyOutgoing { get; } = agent.Tls.VerifyOutgoing(TlsSettings.Rpc);

        /// <summary>The agent doesn't start, and the rule tls-material-missing reports it.</summary>
        public bool FailsToStart { get; } = TlsMaterial.IsMissing(agent, agent.Tls, TlsSettings.Rpc);
    }
}
