namespace ConsulGen.Plan;

/// <summary>
/// Gossip, Raft's data and the catalog belong to a datacenter: Consul's documentation "Agent configuration,
/// datacenter".
/// </summary>
internal sealed class HostMovedDatacenter()
    : RiskRule("host-moved-datacenter", Severity.Warning, "An agent moves to another datacenter")
{
    public override void Check(TopologyChange change, Report report)
    {
        // In a renamed datacenter, all hosts move. That is datacenter-renamed.
        var renamed = RenamedDatacenters.Find(change).Select(g => g.Key).ToHashSet();
        var moved = change
            .Agents.Where(a => a is { Old: { } old, New: { } next } && old.Datacenter != next.Datacenter)
            .GroupBy(a => (Old: a.Old?.Datacenter ?? "", New: a.New?.Datacenter ?? ""))
            .Where(g => !renamed.Contains(g.Key));
        foreach (var agents in moved)
            report(
                Severity.Warning,
                agents.First().Agent.Span,
                $"{AgentCount.Describe([.. agents], "agents")} will move from {agents.Key.Old} to {agents.Key.New}. "
                    + $"Both datacenters reject an agent that still has its old data in `data_dir`.",
                "Run `consul leave`, move `data_dir` away, change `node_id` if it is set, and start the agent.",
                agents.Select(a => a.Name)
            );
    }
}
