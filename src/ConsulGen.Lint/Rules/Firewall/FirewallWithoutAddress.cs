using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutAddress : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var withFirewall = topology.Hosts.Where(h => h.Firewall is not null).Select(h => h.Datacenter).ToHashSet();
        if (withFirewall.Count == 0)
            return;
        var federatedWithFirewall = WanPool
            .Find(topology)
            .Where(p => p.Members.Any(d => withFirewall.Contains(d.Name)))
            .SelectMany(p => p.Members)
            .Select(d => d.Name)
            .ToHashSet();
        // With `networks`, firewalls still list servers and load balancers, which can reach more ports than clients.
        foreach (var host in topology.Datacenters.SelectMany(d => d.Networks.IsEmpty ? d.Hosts : NonClients(d)))
        {
            if (host.Address.Length == 0 || Pool.BecomesIP(host.Address))
                continue;
            if (host is Agent agent && Address.IsIP(agent.AdvertisedAddress))
                continue;
            var isWanServer = host is Agent { IsServer: true } && federatedWithFirewall.Contains(host.Datacenter);
            if (withFirewall.Contains(host.Datacenter) || isWanServer)
                report(
                    host.AddressSpan,
                    $"{host.Name} has only the DNS name {host.Address}. The firewall rules of other hosts need an IP "
                        + $"address to allow its connections.",
                    "Set `address` or `advertise_addr` to the IP address."
                );
        }
    }

    private static IEnumerable<Host> NonClients(Datacenter datacenter) =>
        datacenter.Servers.Concat<Host>(datacenter.LoadBalancers);
}
