using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LoadBalancerWithoutListeners : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var api = topology.DistinctConfigs.Any(agent => agent.Tls.IsOn) ? "https" : "http";
        foreach (var balancer in topology.Managed.LoadBalancers.Where(b => b.Listeners.IsEmpty && b.Site is null))
            report(
                balancer.Span,
                $"{balancer.Name} forwards nothing, because it has no listeners.",
                $"Add the ports of Consul to forward, such as `listeners: {{ servers: [{api}] }}`."
            );
    }
}
