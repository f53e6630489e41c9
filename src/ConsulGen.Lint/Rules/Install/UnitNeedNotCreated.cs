using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnitNeedNotCreated : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
        {
            foreach (var need in UnitNeed.ListFor(agent))
                report(
                    agent.SpanOf(need.Source),
                    $"`{need.Key}` needs {(need.IsGroup ? "the group " : "")}{need.Name.Truncate()}, which no "
                        + $"deployment creates. The agent doesn't start without it.",
                    need.IsForLog
                        ? "Put the log into a directory such as /var/log/consul, which a deployment creates."
                        : "Create it on each machine first.",
                    condition: "path"
                );
            // Only systemd can give a process a group that its user isn't in.
            if (!agent.Install.Systemd && UnitNeed.FindSocketGroup(agent) is { } group)
                report(
                    agent.SpanOf(group.Source),
                    $"Consul exits unless the user `{agent.Install.User}` is in the group {group.Name.Truncate()} of "
                        + $"its sockets, and no deployment adds it.",
                    $"Run `usermod -aG {group.Name.Truncate()} {agent.Install.User}` on each machine first.",
                    condition: "socket-group"
                );
        }
    }
}
