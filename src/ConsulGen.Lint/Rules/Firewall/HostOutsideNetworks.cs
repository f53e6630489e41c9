using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class HostOutsideNetworks : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(d => !d.Networks.IsEmpty))
        {
            var networks = new AddressSet(datacenter.Networks);
            var outside = datacenter.Hosts.Where(h => FindOutside(h) is not null).ToList();
            if (outside is not [var first, ..])
                continue;
            var address = FindOutside(first);
            var advertised = first is Agent agent ? agent.Config["advertise_addr"] : null;
            report(
                address != Address.Canonical(first.Address) && advertised is { Span.Exists: true }
                    ? advertised.Span
                    : first.AddressSpan,
                $"{HostList.Summarize(outside)} {(outside.Count == 1 ? "is" : "are")} outside the `networks` of "
                    + $"{datacenter.Name}. Firewalls have no rule for gossip and RPC from {address}.",
                $"Correct the address, or add its network to `datacenters.{datacenter.Name}.networks`."
            );

            string? FindOutside(Host host) =>
                Callers.AddressesOf(host, isNear: true).FirstOrDefault(a => !networks.Contains(a));
        }
    }
}
