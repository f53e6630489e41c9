using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Sources: systemd.service(5) and systemd.exec(5).</remarks>
internal sealed class OverrideImpairsAgent : LintRule
{
    /// <summary>The directives that can make /tmp writable, or set <c>TMPDIR</c>.</summary>
    private static readonly ImmutableArray<string> TmpOverrides =
    [
        "BindPaths",
        "EnvironmentFile",
        "ReadWriteDirectories",
        "ReadWritePaths",
        "TemporaryFileSystem",
    ];

    private static readonly ImmutableArray<string> ClientVariables =
    [
        "CONSUL_CACERT",
        "CONSUL_CAPATH",
        "CONSUL_CLIENT_CERT",
        "CONSUL_CLIENT_KEY",
        "CONSUL_HTTP_AUTH",
        "CONSUL_HTTP_SSL",
        "CONSUL_HTTP_TOKEN",
        "CONSUL_HTTP_TOKEN_FILE",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.Systemd))
            CheckUnit(agent, report);
        foreach (var agent in topology.DistinctConfigs)
            CheckStopSignal(agent, report);
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Watches.Any()))
            CheckClientVariables(agent, report);
    }

    private static void CheckStopSignal(Agent agent, Report report)
    {
        var signal = agent.Supervisor.Find("stopsignal") ?? agent.Systemd.Map("Service").Find("KillSignal");
        var name = (signal?.Value as ScalarValue)?.Text.ToUpperInvariant();
        if (name is "QUIT" or "SIGQUIT" or "KILL" or "SIGKILL")
            report(
                agent.SpanOf(signal!.Value),
                $"The signal {name} ends Consul without a shutdown, so the other agents see it as failed.",
                $"Remove `{signal.Key}`. The default is TERM.",
                condition: "signal"
            );
    }

    private static void CheckUnit(Agent agent, Report report)
    {
        var service = agent.Systemd.Map("Service");
        var waitsForJoin = service.Text("Type") is "notify" or "notify-reload" && LanJoins.HasJoinList(agent);
        if (waitsForJoin && OverrideBreaksAgent.HasStartTimeout(agent))
            report(
                agent.SpanOf(service["Type"]),
                "systemd stops the agent after a timeout if it can't join another agent, as after a power failure.",
                "Remove `Type`.",
                condition: "notify"
            );
        var sharesTmp = service["PrivateTmp"] is ScalarValue { Text: "false" or "no" or "off" or "0" or "null" };
        if (sharesTmp && agent.IsServer && HasReadOnlyTmp(agent))
            report(
                agent.SpanOf(service["PrivateTmp"]),
                "Servers can't save or restore snapshots, because `ProtectSystem=strict` makes the host's /tmp "
                    + "read-only.",
                "Remove `PrivateTmp`.",
                condition: "snapshots"
            );
    }

    /// <remarks>snapshot/snapshot.go writes a temporary file; github.com/hashicorp/consul issue 3997.</remarks>
    private static bool HasReadOnlyTmp(Agent agent)
    {
        var service = agent.Systemd.Map("Service");
        var protection = service["ProtectSystem"]?.ToString() ?? (agent.Install.HasSandbox ? "strict" : "");
        return protection == "strict"
            && TmpOverrides.All(directive => service[directive] is null)
            && AgentVariable.Find(agent, "TMPDIR") is null
            && !WritableDirectory.UsedBy(agent).Any(d => StandardDirectories.IsBelow(d.Path, "/tmp"));
    }

    /// <remarks>A watch uses Consul's API client, which reads these variables. Run with 1.7.3 and 1.22.7.</remarks>
    private static void CheckClientVariables(Agent agent, Report report)
    {
        foreach (var variable in agent.Variables.Where(variable => ClientVariables.Contains(variable.Name)))
            report(
                agent.SpanOf(variable.Source),
                $"`{variable.Name}` is for Consul's command line, but it also changes how the agent's watches connect. "
                    + $"A wrong value stops them.",
                "Remove it, and set it in the script that needs it. For a token, set the watch's `token`.",
                condition: "variable"
            );
    }
}
