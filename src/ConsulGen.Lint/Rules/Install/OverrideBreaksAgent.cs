using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Sources: systemd.service(5) and systemd.exec(5). Consul neither forks nor answers a watchdog.</remarks>
internal sealed class OverrideBreaksAgent : LintRule
{
    /// <summary>These can make /tmp writable, or set <c>TMPDIR</c>.</summary>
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
            foreach (var entry in agent.Systemd.Map("Service").Entries)
                if (entry.Value is ScalarValue value && FindEffect(agent, entry.Key, value.Text) is { } effect)
                    report(agent.SpanOf(value), effect, $"Remove `{entry.Key}`.");
        foreach (var defined in topology.Definitions)
            CheckProxy(defined, report);
    }

    private static string? FindEffect(Agent agent, string directive, string value) =>
        (directive, value) switch
        {
            ("Type", "forking") when agent.Systemd.At("Service", "ExecStart") is null =>
                "systemd stops the agent after a timeout, because it waits for Consul to fork.",
            ("Type", "notify" or "notify-reload") when !LanJoins.HasJoinList(agent) =>
                "systemd stops the agent after a timeout, because Consul reports that it is ready only after a join.",
            ("Type", "notify" or "notify-reload") =>
                "systemd stops the agent after a timeout if it can't join another agent, as after a power failure.",
            ("WatchdogSec", _) when value.AsSpan().ContainsAnyInRange('1', '9') =>
                "systemd kills the agent again and again, because Consul doesn't answer its watchdog.",
            ("PrivateNetwork", "true" or "yes") when agent.Systemd.At("Unit", "JoinsNamespaceOf") is null =>
                "With `PrivateNetwork`, the agent can't reach other hosts.",
            ("RestrictAddressFamilies", _) when AllowsOnlyOtherFamilies(value) && ListsInterfaces(agent) =>
                "The agent doesn't start, because it needs `AF_NETLINK` to find its address.",
            ("PrivateTmp", "false" or "no" or "null") when agent.IsServer && HasReadOnlyTmp(agent) =>
                "Servers can't save or restore snapshots, because `ProtectSystem=strict` makes the host's /tmp "
                    + "read-only.",
            _ => null,
        };

    private static bool AllowsOnlyOtherFamilies(string families) =>
        families.StartsWith("AF_", StringComparison.Ordinal)
        && !families.Contains("AF_NETLINK", StringComparison.Ordinal);

    /// <remarks>snapshot/snapshot.go writes a temporary file; github.com/hashicorp/consul issue 3997.</remarks>
    private static bool HasReadOnlyTmp(Agent agent)
    {
        var service = agent.Systemd.Map("Service");
        var protection = service["ProtectSystem"]?.ToString() ?? (agent.Install.HasSandbox ? "strict" : "");
        return protection == "strict"
            && TmpOverrides.All(directive => service[directive] is null)
            && !WritableDirectory.UsedBy(agent).Any(d => StandardDirectories.IsBelow(d.Path, "/tmp"));
    }

    private static bool ListsInterfaces(Agent agent) =>
        AdvertisedAddress.SettingOf(agent) is null
        || Listening.SettingsOf(agent).Any(s => s.Value.Text.Contains("{{", StringComparison.Ordinal));

    /// <remarks>agent/checks/check.go uses Go's proxy variables, which never apply to loopback addresses.</remarks>
    private static void CheckProxy(AgentDefinitions defined, Report report)
    {
        var service = defined.Agent.Systemd.Map("Service");
        if (service["Environment"] is not { } environment || service["EnvironmentFile"] is not null)
            return;
        var values = (environment as ListValue)?.Items ?? [environment];
        var names = string.Join(' ', values.OfType<ScalarValue>().Select(v => v.Text.ToUpperInvariant()));
        if (
            !names.Contains("NO_PROXY=", StringComparison.Ordinal)
            && defined.Checks.Any(c =>
                Uri.TryCreate(c.Text("http"), UriKind.Absolute, out var url)
                && !url.IsLoopback
                && names.Contains($"{url.Scheme.ToUpperInvariant()}_PROXY=", StringComparison.Ordinal)
            )
        )
            report(
                defined.Agent.SpanOf(environment),
                "The agent sends its HTTP health checks to the proxy in `Environment`. They fail if the proxy can't "
                    + "reach the services.",
                "Add `NO_PROXY` with the addresses of the services, such as `NO_PROXY=10.0.0.0/8`."
            );
    }
}
