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
        "Environment",
        "EnvironmentFile",
        "ReadWriteDirectories",
        "ReadWritePaths",
        "TemporaryFileSystem",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.Systemd))
            CheckUnit(agent, report);
        foreach (var agent in topology.DistinctConfigs)
            CheckStopSignal(agent, report);
        foreach (var defined in topology.Definitions)
            CheckProxy(defined, report);
    }

    private static void CheckStopSignal(Agent agent, Report report)
    {
        var signal = agent.Supervisor.Find("stopsignal") ?? agent.Systemd.Map("Service").Find("KillSignal");
        var name = (signal?.Value as ScalarValue)?.Text.ToUpperInvariant();
        if (name is "QUIT" or "SIGQUIT" or "KILL" or "SIGKILL")
            report(
                agent.SpanOf(signal!.Value),
                $"The signal {name} ends Consul without a shutdown, so the other agents see it as failed.",
                $"Remove `{signal.Key}`. The default is TERM."
            );
    }

    private static void CheckUnit(Agent agent, Report report)
    {
        var service = agent.Systemd.Map("Service");
        if (service.Text("Type") is "notify" or "notify-reload" && LanJoins.HasJoinList(agent))
            report(
                agent.SpanOf(service["Type"]),
                "systemd stops the agent after a timeout if it can't join another agent, as after a power failure.",
                "Remove `Type`."
            );
        var sharesTmp = service["PrivateTmp"] is ScalarValue { Text: "false" or "no" or "off" or "0" or "null" };
        if (sharesTmp && agent.IsServer && HasReadOnlyTmp(agent))
            report(
                agent.SpanOf(service["PrivateTmp"]),
                "Servers can't save or restore snapshots, because `ProtectSystem=strict` makes the host's /tmp "
                    + "read-only.",
                "Remove `PrivateTmp`."
            );
    }

    /// <remarks>snapshot/snapshot.go writes a temporary file; github.com/hashicorp/consul issue 3997.</remarks>
    private static bool HasReadOnlyTmp(Agent agent)
    {
        var service = agent.Systemd.Map("Service");
        var protection = service["ProtectSystem"]?.ToString() ?? (agent.Install.HasSandbox ? "strict" : "");
        return protection == "strict"
            && TmpOverrides.All(directive => service[directive] is null)
            && !WritableDirectory.UsedBy(agent).Any(d => StandardDirectories.IsBelow(d.Path, "/tmp"));
    }

    /// <remarks>agent/checks/check.go uses Go's proxy variables, which never apply to loopback addresses.</remarks>
    private static void CheckProxy(AgentDefinitions defined, Report report)
    {
        var service = defined.Agent.Systemd.Map("Service");
        if (service["Environment"] is not { } environment || service["EnvironmentFile"] is not null)
            return;
        var values = (environment as ListValue)?.Items ?? [environment];
        var variables = string.Join(' ', values.OfType<ScalarValue>().Select(v => v.Text.ToUpperInvariant()));
        if (variables.Contains("NO_PROXY=", StringComparison.Ordinal))
            return;
        if (defined.Checks.Any(check => UsesProxy(check, variables)))
            report(
                defined.Agent.SpanOf(environment),
                "The agent sends its HTTP health checks to the proxy in `Environment`. They fail if the proxy can't "
                    + "reach the services.",
                "Add `NO_PROXY` with the addresses of the services, such as `NO_PROXY=10.0.0.0/8`."
            );
    }

    private static bool UsesProxy(MapValue check, string variables)
    {
        if (!Uri.TryCreate(check.Text("http"), UriKind.Absolute, out var url) || url.IsLoopback)
            return false;
        return variables.Contains($"{url.Scheme.ToUpperInvariant()}_PROXY=", StringComparison.Ordinal);
    }
}
