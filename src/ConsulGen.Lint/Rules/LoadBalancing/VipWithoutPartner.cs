namespace ConsulGen.Lint;

internal sealed class VipWithoutPartner()
    : LintRule("vip-without-partner", Severity.Warning, "Only one load balancer has a shared address")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            foreach (var balancer in datacenter.LoadBalancers)
                if (balancer.Vip is { } vip && topology.SharingVip(balancer).Length == 1)
                    report(
                        vip.Span,
                        $"If {balancer.Name} fails, no other load balancer takes over its `vip` {vip.Text}.",
                        "Add a load balancer with the same `vip`, or remove `vip`."
                    );
    }
}
