using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// A node ID must never be reused: Consul's documentation "Agent configuration, node_id"; github.com/hashicorp/consul
/// issues 4741 and 7445. An agent without <c>node_id</c> creates one at its first start, and keeps it in
/// <c>data_dir/node-id</c>.
/// </summary>
internal sealed class NodeIdChanged : DatacenterRisk
{
    public override Timing? ManualTask => Timing.Before;

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.data_dir",
            "agent.disable_host_node_id",
            "agent.node_id",
            "agent.node_name",
            "ansible_name",
            "host",
            "managed",
            "pool.node_prefix",
        ];

    /// <summary>
    /// Leaves a takeover and another <c>ansible_name</c> unjudged, because the inventory doesn't show which agent runs
    /// on that machine.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key switch
        {
            "ansible_name" => difference.OldHost is null,
            "managed" => difference.NewHost is { IsManaged: false },
            _ => true,
        };

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.Where(a => a.Update != HostUpdate.Replace && a.Key("node_id") is not null);
        var byIsServer = agents.ToLookup(a => datacenter.OldServer(a) is not null);
        CheckRole(datacenter, [.. byIsServer[true]], areServers: true, report);
        CheckRole(datacenter, [.. byIsServer[false]], areServers: false, report);
    }

    private static void CheckRole(DatacenterChange datacenter, List<AgentChange> agents, bool areServers, Report report)
    {
        var changed = agents.FindAll(a => a.Old?.NodeId is not null && a.Key("node_id")!.Class > ChangeClass.NoEffect);
        if (changed.Count > 0)
            ReportAgents(
                changed,
                areServers && datacenter.StopsWithout(changed) ? Severity.Error : Severity.Warning,
                "changes. An agent can't join with a new ID while the cluster knows its name under the old ID."
                    + (areServers ? " The old ID also still counts for the quorum." : ""),
                "Keep the old `node_id`. Or change the ID of one agent per deployment, and first run "
                    + "`consul leave` there and clear its `data_dir`."
            );
        var unpinned = agents.FindAll(a => a.Key("node_id") is { Class: ChangeClass.NoEffect, New: null });
        if (unpinned.Count > 0)
            ReportAgents(
                unpinned,
                Severity.Warning,
                "is no longer set. An agent uses the ID in its `data_dir`, or creates a new one.",
                "Write each agent's current ID into the file `node-id` in its `data_dir`."
            );
        var pinned = agents.FindAll(a => a is { Old.NodeId: null, New.NodeId: not null });
        if (pinned.Count > 0)
            ReportAgents(
                pinned,
                Severity.Warning,
                "is set for the first time. If it isn't the agent's current ID, the agent can't join.",
                "Compare it with the file `node-id` in `data_dir`. If they differ, use the ID in the file."
            );

        void ReportAgents(List<AgentChange> affected, Severity severity, string predicate, string help)
        {
            var count = AgentCount.Describe(affected, areServers ? "server" : "client");
            var message = $"The node ID of {count} in {datacenter.Name} {predicate}";
            report(severity, affected[0].SpanOf("node_id"), message, help, affected.Select(a => a.Name));
        }
    }
}
