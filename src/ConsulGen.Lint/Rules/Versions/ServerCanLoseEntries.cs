using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports servers without the workaround for <see cref="RaftReplay"/>, if something writes entries.</summary>
internal sealed class ServerCanLoseEntries : LintRule
{
    private const string Accept =
        "To accept the risk, add `server-can-lose-entries: \"your reason\"` to `lint.ignore`.";

    public override void Check(Topology topology, Report report)
    {
        var servers = topology.Managed.Agents.Where(RaftReplay.CanSkipEntries).ToList();
        if (servers.Count == 0 || !HasWriter(topology))
            return;
        report = OncePerPosition(report);
        foreach (var server in servers)
        {
            var (span, cause, help) = FindCause(server);
            report(
                span,
                $"{server.Name} can lose configuration entries and sidecars at each start. The workaround for this "
                    + $"bug of Consul {server.Version} {cause}.",
                $"{help} {Accept}",
                fileHelp: "Run `consulgen audit` after each start of a server. It compares the servers' data."
            );
        }
    }

    /// <summary>Other tools write entries if the inventory turns the mesh on. Nomad registers sidecars.</summary>
    private static bool HasWriter(Topology topology) =>
        ConfigEntryIssues.AssignsVirtualIps(topology)
        || topology.DistinctAgents.Any(agent =>
            agent.RunsJobs || agent.DeclaredConfig.Map("connect").Flag("enabled") is true
        );

    private static (SourceSpan Span, string Cause, string Help) FindCause(Agent server)
    {
        if (!server.Install.Systemd)
            return (
                server.SpanOf(server.Install.Source["service_manager"]),
                "needs systemd",
                "Set `consul: { service_manager: systemd }` for the servers."
            );
        if (!AgentScript.RunsAny(server))
            return (server.Span, "is a file that `templates` leaves out", "Remove that line from `templates`.");

        string[] keys = ["enable_script_checks", "enable_local_script_checks", "watches", "disable_remote_exec"];
        var spans = keys.Select(key => server.Config.Find(key)?.KeySpan ?? SourceSpan.None);
        return (
            spans.FirstOrDefault(span => span.Exists, server.Span),
            "would break the commands that the server runs",
            "Move script checks, watches and their settings to `clients`."
        );
    }
}
