using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class IgnoredAgentKey : LintRule
{
    public override void Check(Topology topology, Report report) =>
        AgentKeyWalk.WalkDeclared(topology.Agents, visit => Check(visit, report));

    /// <returns>False to skip the keys below this one.</returns>
    private static bool Check(AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Key is not { } key || !key.IsKnownTo(visit.Version) || key.IsRefusedByCommunity)
            return false;
        if (key.IsInternal)
            report(
                visit.Entry.KeySpan,
                $"The key `{visit.Name}` has no effect, because it is internal and Consul overwrites it.",
                "Remove it."
            );
        else if (key.WithoutEffectSince is { } since && visit.Version >= since)
            report(visit.Entry.KeySpan, $"`{visit.Name}` has no effect since Consul {since}.", "Remove it.");
        else
            return true;
        return false;
    }
}
