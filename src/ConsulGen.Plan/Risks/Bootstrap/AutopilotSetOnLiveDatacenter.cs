using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Bootstrap parameters, autopilot"; <c>agent/consul/autopilot.go</c>; run with 1.10.11: after
/// a restart with another <c>min_quorum</c> the old one holds.
/// </summary>
internal sealed class AutopilotSetOnLiveDatacenter : DatacenterRisk
{
    private const string Prefix = "autopilot.";

    public override Timing? ManualTask => Timing.After;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.Where(s => ListIgnoredChanges(s).Any()).ToList();
        if (servers is not [var first, ..])
            return;
        var keys = ListIgnoredChanges(first).ToList();
        report(
            Severity.Info,
            first.SpanOf("autopilot"),
            $"{string.Join(". ", keys.Select(k => k.Describe()))}. New files alone have no effect in "
                + $"{datacenter.Name}, because running servers read autopilot settings from Raft.",
            $"Run `{Shell.Line(["consul", "operator", "autopilot", "set-config", .. keys.Select(ToOption)])}`.",
            servers.Select(s => s.Name)
        );
    }

    private static string ToOption(KeyChange key) =>
        $"-{key.Path[Prefix.Length..].Replace('_', '-')}="
        + (key.New?.ToString() ?? AgentKeys.Instance.Find(key.Path)?.Default);

    /// <summary>A deployment writes the keys that managed servers have, and leaves all others alone.</summary>
    private static IEnumerable<KeyChange> ListIgnoredChanges(AgentChange agent) =>
        from key in agent.Keys
        where !key.KeepsValue && key.Path.StartsWith(Prefix, StringComparison.Ordinal)
        where key.New is null || !agent.Agent.IsManaged
        select key;
}
