using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports settings that cost a server the workaround for <see cref="RaftReplay"/>.</summary>
internal sealed class ServerCanLoseEntries : LintRule
{
    private const string Loss = "can lose configuration entries and sidecars at each start";
    private const string Accept =
        "To accept the risk, add `server-can-lose-entries: \"your reason\"` to `lint.ignore`.";

    public override void Check(Topology topology, Report report)
    {
        if (!ConfigEntryIssues.AssignsVirtualIps(topology))
            return;
        report = OncePerPosition(report);
        var servers = topology.Managed.Agents.Where(agent => RaftReplay.IsAffected(agent) && agent.Install.Systemd);
        foreach (var server in servers)
        {
            if (!RaftReplay.CanUseSocket(server))
                report(
                    FindCommandSetting(server),
                    $"{server.Name} {Loss}. The workaround for this bug of Consul {server.Version} would break the "
                        + $"commands that the server runs.",
                    $"Move script checks, watches and their settings to `clients`. {Accept}"
                );
        }
    }

    private static SourceSpan FindCommandSetting(Agent server)
    {
        string[] keys = ["enable_script_checks", "enable_local_script_checks", "watches", "disable_remote_exec"];
        return keys.Select(key => server.Config.Find(key)?.KeySpan ?? SourceSpan.None)
            .FirstOrDefault(span => span.Exists, server.Span);
    }
}
