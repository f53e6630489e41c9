using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutNetworks : LintRule
{
    private const int ManyFirewalls = 20;

    /// <summary>If the hosts are in more small networks, the suggestion has larger ones.</summary>
    private const int MaxSmallNetworks = 4;

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(d => d.Networks.IsEmpty))
        {
            var count = datacenter.Agents.Count(a => a is { IsManaged: true, Firewall: not null });
            if (count > 0 && datacenter.Agents.Any(CloudJoin.IsReplaced))
                report(
                    datacenter.Span,
                    $"Agents of {datacenter.Name} find each other through a cloud, but their firewalls accept only the "
                        + $"addresses in this inventory. Any other machine can't join.",
                    "Set the datacenter's `networks` to the networks of all its machines.",
                    condition: "cloud-join"
                );
            else if (count >= ManyFirewalls)
                report(
                    datacenter.Span,
                    $"The firewalls of {datacenter.Name} list each agent. If you add or remove one, you must deploy "
                        + $"{Limits.Count(count)} hosts.",
                    SuggestNetworks(datacenter),
                    condition: "lists-agents"
                );
        }
    }

    private static string SuggestNetworks(Datacenter datacenter)
    {
        var addresses = datacenter.Hosts.SelectMany(host => Callers.AddressesOf(host, isNear: true)).ToList();
        if (!addresses.TrueForAll(Address.IsIP))
            return "Set the datacenter's `networks` to the networks of its hosts, such as `networks: [10.1.0.0/16]`.";
        var networks = ListNetworks(addresses, ipv4Prefix: 24, ipv6Prefix: 64);
        if (networks.Count > MaxSmallNetworks)
            networks = ListNetworks(addresses, ipv4Prefix: 16, ipv6Prefix: 48);
        return $"If you trust all machines in these networks, add this line to {datacenter.Name}: "
            + $"`networks: [{string.Join(", ", networks)}]`.";
    }

    private static List<string> ListNetworks(List<string> addresses, int ipv4Prefix, int ipv6Prefix)
    {
        var networks = new SortedSet<string>(NaturalOrder.Instance);
        foreach (var address in addresses)
        {
            var prefix = Address.IsIPv4(address) ? ipv4Prefix : ipv6Prefix;
            var bytes = IPAddress.Parse(address).GetAddressBytes();
            bytes.AsSpan(prefix / 8).Clear();
            networks.Add($"{new IPAddress(bytes)}/{prefix}");
        }

        return [.. networks];
    }
}
