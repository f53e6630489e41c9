using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DnsOverTcpOnly : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var balancer in topology.LoadBalancers.Where(b => !b.Kind.ForwardsUdp))
            foreach (var listener in balancer.Listeners.Where(l => l.Name.Name == "dns"))
                report(
                    listener.Span,
                    $"Most DNS queries to this load balancer fail, because they use UDP, which {balancer.Software} "
                        + $"doesn't forward.",
                    "Set `software: nginx` for this load balancer, or send DNS queries directly to agents."
                );
    }
}
