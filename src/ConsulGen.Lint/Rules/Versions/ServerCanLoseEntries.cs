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
            else if (RaftReplay.FindCommandWithoutSocket(server, topology.Templates) is { } span)
                report(
                    span.SpanOr(server),
                    $"{server.Name} {Loss}. Your own `ExecStart` lacks the workaround for this bug of Consul "
                        + $"{server.Version}.",
                    $"{SuggestCommand(server)} {Accept}"
                );
        }
    }

    public static string SuggestCommand(Agent server) =>
        $"Start the command with `/bin/sh -c 'export \"$$0\" && exec \"$$@\"' {RaftReplay.GetVariable(server)}`, or "
        + $"use ConsulGen's command.";

    private static SourceSpan FindCommandSetting(Agent server)
    {
        string[] keys = ["enable_script_checks", "enable_local_script_checks", "watches", "disable_remote_exec"];
        return keys.Select(key => server.Config.Find(key)?.KeySpan ?? SourceSpan.None)
            .FirstOrDefault(span => span.Exists, server.Span);
    }
}
