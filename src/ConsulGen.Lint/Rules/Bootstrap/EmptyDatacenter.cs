using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EmptyDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // listener-without-backend reports load balancers without agents.
        foreach (
            var datacenter in topology.Datacenters.Where(d =>
                !d.Agents.Any() && d.LoadBalancers.All(b => b.Listeners.IsEmpty)
            )
        )
            report(
                datacenter.Span,
                $"{datacenter.Name} has no servers and no clients, so ConsulGen generates no files for it.",
                $"Add hosts to `servers` or `clients`, or remove {datacenter.Name}."
            );
    }
}
