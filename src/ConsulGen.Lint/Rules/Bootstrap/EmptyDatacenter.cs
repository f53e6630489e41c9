using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EmptyDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var hasUncheckedEntries = topology.Agents.IsEmpty && !topology.ConfigEntries.IsEmpty;
        foreach (var datacenter in topology.Datacenters.Where(d => d.Agents.IsEmpty))
        {
            // listener-without-backend reports load balancers without agents.
            if (datacenter.LoadBalancers.Any(balancer => !balancer.Listeners.IsEmpty))
                continue;
            if (hasUncheckedEntries)
                report(
                    datacenter.Span,
                    $"{datacenter.Name} has no servers and no clients, so ConsulGen can't check whether Consul "
                        + $"accepts the configuration entries.",
                    "Add hosts to `servers`. If somebody else runs them, give them `managed: false`.",
                    condition: "with-entries"
                );
            else
                report(
                    datacenter.Span,
                    $"{datacenter.Name} has no servers and no clients, so ConsulGen generates no files for it.",
                    $"Add hosts to `servers` or `clients`, or remove {datacenter.Name}.",
                    condition: "without-entries"
                );
        }
    }
}
