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
            report.ForHosts(
                datacenter.Hosts.Where(host => FindOutside(host) is not null),
                host => FindOutside(host) != Address.Canonical(host.Address)
                    && (host as Agent)?.Config["advertise_addr"] is { Span.Exists: true } advertised
                        ? advertised.Span
                        : host.AddressSpan,
                hosts => $"{hosts.With("is", "are")} outside the `networks` of "
                    + $"{datacenter.Name}. Firewalls have no rule for gossip and RPC from {FindOutside(hosts.First)}.",
                $"Correct the address, or add its network to `datacenters.{datacenter.Name}.networks`."
            );

            string? FindOutside(Host host) =>
                Callers.AddressesOf(host, isNear: true).FirstOrDefault(a => !networks.Contains(a));
        }
    }
}
