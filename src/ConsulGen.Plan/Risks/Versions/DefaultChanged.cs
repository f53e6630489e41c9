using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares the effective values of keys that neither inventory sets.</summary>
internal sealed class DefaultChanged : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var upgraded = datacenter.Agents.Where(a => a.VersionChange() is not null).ToList();
        if (upgraded.Count == 0)
            return;
        // Streaming is only a risk while servers don't support it.
        var serversStream = datacenter.KeptServers.All(s => s.Old!.Version.Has(Feature.StreamingByDefault));
        foreach (var row in DefaultChanges.All.Where(r => !serversStream || r.Key != "use_streaming_backend"))
        {
            var agents = upgraded.FindKept((old, next) => row.Affects(old, next) && !RaisesLimit(row, old, next));
            if (agents is not [{ Old: { } before, New: { } after } first, ..])
                continue;
            // A downgrade can restore the first default, and then the change has no new effect.
            var isRestored = row.In(after.Version) == row.First;
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"The default of `{row.Key}` changes from {row.In(before.Version)} to {row.In(after.Version)} for "
                    + $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name}."
                    + (isRestored ? "" : " " + row.Consequence),
                isRestored ? KeepValue(row, before, after) : row.Help,
                agents.Select(a => a.Name)
            );
        }
    }

    /// <summary>A higher limit or a longer timeout rejects nothing that worked before.</summary>
    private static bool RaisesLimit(DefaultChange row, Agent old, Agent next)
    {
        return row.First == DefaultChanges.NoLimit && LimitOf(next) > LimitOf(old);

        double LimitOf(Agent agent) => TuningKey.ParseNumber(row.In(agent.Version)) ?? double.PositiveInfinity;
    }

    private static string KeepValue(DefaultChange row, Agent before, Agent after) =>
        AgentKeys.Instance.Find(row.Key)?.IsKnownTo(after.Version) is true
            ? $"To keep the value, set `{row.Key}: {row.In(before.Version)}`."
            : "Check first whether anything relies on the old value.";
}
