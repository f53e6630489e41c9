using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ExternalAddressTaken : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (datacenter.External.IsEmpty)
            return;
        // A host can register services of its own machine in this way.
        var machines = datacenter.External.Where(one => one.Agent.Address != one.Address).ToLookup(one => one.Address);
        foreach (var host in datacenter.Hosts)
            if (machines[host.Address].FirstOrDefault() is { } external)
                report(
                    host.AddressSpan,
                    $"{host.Name} has the address {host.Address} of the external machine {external.Machine}, so "
                        + $"callers of `{external.Service.Name.Truncate()}` can reach the wrong machine.",
                    $"Give {host.Name} another address. If both are one machine, move its services from "
                        + $"`external_services` to {host.Name}.",
                    condition: "host"
                );
        foreach (var vip in datacenter.LoadBalancers.Select(balancer => balancer.Vip).OfType<ScalarValue>())
            if (machines[vip.Text].FirstOrDefault() is { } external && !ForwardsTo(external))
                report(
                    vip.Span,
                    $"The `vip` {vip.Text} is the address of the external machine {external.Machine}, so callers of "
                        + $"`{external.Service.Name.Truncate()}` can reach a load balancer instead.",
                    "Choose an address that no machine has.",
                    condition: "vip"
                );

        // A team can register its load balancers as an external service.
        bool ForwardsTo(ExternalService external) =>
            datacenter.LoadBalancers
                .SelectMany(balancer => balancer.Listeners)
                .Any(listener => listener.Port == external.Service.Definition.Number("port"));
    }
}
