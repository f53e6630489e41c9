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

    /// <summary>The inventory doesn't show which agent runs on an unmanaged host, or behind another name.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key switch
        {
            "ansible_name" => difference.OldHost is null,
            "managed" => difference.NewHost is { IsManaged: false },
            _ => true,
        };

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        foreach (var isServer in new[] { true, false })
        {
            var agents = datacenter
                .Agents.Where(a =>
                    a.Update != HostUpdate.Replace
                    && a.Key("node_id") is not null
                    && (datacenter.OldServer(a) is not null) == isServer
                )
                .ToList();
            var changed = agents
                .Where(a => a.Old?.NodeId is not null && a.Key("node_id") is { Class: > ChangeClass.NoEffect })
                .ToList();
            if (changed is [var first, ..])
                report(
                    isServer && datacenter.StopsWithout(changed) ? Severity.Error : Severity.Warning,
                    first.SpanOf("node_id"),
                    $"The node ID of {AgentCount.Describe(changed, isServer ? "server" : "client")} in "
                        + $"{datacenter.Name} changes. An agent can't join with a new ID while the cluster knows "
                        + $"its name under the old ID."
                        + (isServer ? " The old ID also still counts for the quorum." : ""),
                    "Keep the old `node_id`. Or change the ID of one agent per deployment, and first run "
                        + "`consul leave` there and clear its `data_dir`.",
                    changed.Select(a => a.Name)
                );
            var unpinned = agents.Where(a => a.Key("node_id") is { Class: ChangeClass.NoEffect, New: null }).ToList();
            if (unpinned is [var second, ..])
                report(
                    Severity.Warning,
                    second.SpanOf("node_id"),
                    $"The node ID of {AgentCount.Describe(unpinned, isServer ? "server" : "client")} in "
                        + $"{datacenter.Name} is no longer set. An agent uses the ID in its `data_dir`, or creates "
                        + "a new one.",
                    "Write each agent's current ID into the file `node-id` in its `data_dir`.",
                    unpinned.Select(a => a.Name)
                );
            var pinned = agents.Where(a => a is { Old.NodeId: null, New.NodeId: not null }).ToList();
            if (pinned is [var third, ..])
                report(
                    Severity.Warning,
                    third.SpanOf("node_id"),
                    $"The node ID of {AgentCount.Describe(pinned, isServer ? "server" : "client")} in "
                        + $"{datacenter.Name} is set for the first time. If it isn't the agent's current ID, the "
                        + "agent can't join.",
                    "Compare it with the file `node-id` in `data_dir`. If they differ, use the ID in the file.",
                    pinned.Select(a => a.Name)
                );
        }
    }
}
