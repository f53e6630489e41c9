using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Enable gossip encryption on an existing cluster": three rolling restarts, each compatible
/// with the one before.
/// </summary>
internal sealed class GossipEncryptionChanged : RiskRule
{
    private static readonly ImmutableArray<string> Keys =
    [
        "encrypt_verify_incoming",
        "encrypt_verify_outgoing",
        "encrypt",
    ];

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.encrypt", "agent.encrypt_verify_incoming", "agent.encrypt_verify_outgoing"];

    public override void Check(TopologyChange change, Report report)
    {
        var isSplit = false;
        foreach (var datacenter in change.Datacenters)
            isSplit |= CheckPool(datacenter.Agents, $"in {datacenter.Name}", report);
        // A split within a datacenter also splits the WAN, and is reported only once.
        if (!isSplit && change.Datacenters.Count(d => d.IsLive) > 1)
            CheckPool(
                [.. change.Agents.Where(a => a.Agent.IsServer && WanJoins.IsJoined(a.Agent))],
                "joined over the WAN",
                report,
                isWan: true
            );
    }

    /// <returns>True when the pool splits.</returns>
    private static bool CheckPool(ImmutableArray<AgentChange> agents, string which, Report report, bool isWan = false)
    {
        var changed = agents.FindKept((old, next) => old.Gossip != next.Gossip);
        if (changed is not [{ Old: { } before, New: { } after } first, ..])
            return false;
        var was = agents.Select(a => a.Old).OfType<Agent>().Select(GossipPhase.FromAgent).Distinct().ToList();
        var becomes = agents.Select(a => a.New).OfType<Agent>().Select(GossipPhase.FromAgent).Distinct().ToList();
        var conflicts =
            from old in was
            from next in becomes.Except(was)
            where !old.IsCompatibleWith(next)
            select (Old: old, New: next);
        if (conflicts.ToList() is [var conflict, ..])
        {
            report(
                Severity.Error,
                first.SpanOf([.. Keys]),
                $"{AgentCount.Describe(changed, "agent")} {which} will change from {conflict.Old.Name} to "
                    + $"{conflict.New.Name} in one step. Restarted agents couldn't gossip with the other agents, so "
                    + $"the cluster would split until all have restarted.",
                DescribePhases(conflict.Old, conflict.New),
                changed.Select(a => a.Name)
            );
            return true;
        }

        if (!isWan)
            report(
                Strictness(after.Gossip) < Strictness(before.Gossip) ? Severity.Warning : Severity.Info,
                first.SpanOf([.. Keys]),
                $"{AgentCount.Describe(changed, "agent")} {which} will change from {before.Gossip.Name} to "
                    + $"{after.Gossip.Name}. The agents stay connected.",
                "Finish this change on all agents before you change gossip encryption again.",
                changed.Select(a => a.Name)
            );
        return false;
    }

    private static string DescribePhases(GossipPhase old, GossipPhase next)
    {
        if (!GossipPhase.SkipsPhase(old, next))
            return "Set `encrypt_verify_outgoing` to true before `encrypt_verify_incoming`.";
        return next.Step < old.Step
            ? "Use one change per phase: turn off `encrypt_verify_incoming`, then `encrypt_verify_outgoing`, and then "
                + "remove the key."
            : "Use one change per phase. `consulgen transition gossip-encryption old.yml new.yml -o phases` writes an "
                + "inventory for each change.";
    }

    /// <summary>How many of the three protections a phase has. Without a key, the other two do nothing.</summary>
    private static int Strictness(GossipPhase phase)
    {
        if (!phase.HasKey)
            return 0;
        return 1 + (phase.VerifiesOutgoing ? 1 : 0) + (phase.VerifiesIncoming ? 1 : 0);
    }
}
