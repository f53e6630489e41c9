using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Sources: systemd.service(5) and systemd.exec(5). Consul neither forks nor answers a watchdog.</remarks>
internal sealed class OverrideBreaksAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.Systemd))
            foreach (var entry in agent.Systemd.Map("Service").Entries)
                if (entry.Value is ScalarValue value && FindProblem(agent, entry.Key, value.Text) is { } problem)
                    report(agent.SpanOf(value), problem, $"Remove `{entry.Key}`.");
    }

    private static string? FindProblem(Agent agent, string directive, string value) =>
        (directive, value) switch
        {
            ("Type", "forking") when agent.Systemd.At("Service", "ExecStart") is null =>
                $"{DescribeWait(agent)}, because it waits for Consul to fork.",
            ("Type", "notify" or "notify-reload") when !LanJoins.HasJoinList(agent) =>
                $"{DescribeWait(agent)}, because Consul reports that it is ready only after a join.",
            ("ReadWritePaths", "null" or "") when ProtectsSystem(agent) =>
                "The agent doesn't start, because the unit's sandbox makes its data directory read-only.",
            ("WatchdogSec", _) when value.AsSpan().ContainsAnyInRange('1', '9') =>
                "systemd kills the agent again and again, because Consul doesn't answer its watchdog.",
            ("PrivateNetwork", "true" or "yes" or "on" or "1")
                when agent.Systemd.At("Unit", "JoinsNamespaceOf") is null =>
                "With `PrivateNetwork`, the agent can't reach other hosts.",
            ("RestrictAddressFamilies", _) when AllowsOnlyOtherFamilies(value) && ListsInterfaces(agent) =>
                "The agent doesn't start, because it needs `AF_NETLINK` to find its address.",
            _ => null,
        };

    /// <summary>Whether systemd gives up on a start that doesn't finish.</summary>
    public static bool HasStartTimeout(Agent agent)
    {
        var service = agent.Systemd.Map("Service");
        return (service["TimeoutStartSec"] ?? service["TimeoutSec"]) is not ScalarValue { Text: [_, ..] } time
            || time.Kind == ScalarKind.Null
            || time.Text.AsSpan().ContainsAnyInRange('1', '9');
    }

    private static string DescribeWait(Agent agent) =>
        HasStartTimeout(agent) ? "systemd stops the agent after a timeout" : "`systemctl start` never returns";

    private static bool ProtectsSystem(Agent agent) =>
        agent.Install.HasSandbox && (agent.Systemd.At("Service", "ProtectSystem")?.ToString() ?? "strict") == "strict";

    private static bool AllowsOnlyOtherFamilies(string families) =>
        families.StartsWith("AF_", StringComparison.Ordinal)
        && !families.Contains("AF_NETLINK", StringComparison.Ordinal);

    private static bool ListsInterfaces(Agent agent) =>
        AdvertisedAddress.SettingOf(agent) is null
        || Listening.SettingsOf(agent).Any(s => s.Value.Text.Contains("{{", StringComparison.Ordinal));
}
