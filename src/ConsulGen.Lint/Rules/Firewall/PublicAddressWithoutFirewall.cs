using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PublicAddressWithoutFirewall : LintRule
{
    /// <summary>The IPv6 addresses that the internet routes (RFC 4291), and those for examples (RFC 3849).</summary>
    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");
    private static readonly IPNetwork Documentation = IPNetwork.Parse("2001:db8::/32");

    public override void Check(Topology topology, Report report)
    {
        var exposed = topology
            .Agents.Where(agent => agent is { IsManaged: true, Firewall: null, Pool: null })
            .Where(agent => Listening.AddressFromOutside(agent, "serf_lan") is { } address && IsPublic(address));
        report.ForHosts(
            exposed,
            agent => agent.Span,
            hosts => $"Consul listens on the public address of {hosts}. Unless a firewall blocks its "
                + $"ports, everyone on the internet can reach them.",
            hosts => IsPublic(hosts.First.Address)
                ? "Set each host's `address` to a private one, or name its variable in `hosts_from.address`. Or "
                    + "add `firewall: nftables`."
                : "Remove `agent.bind_addr`, or add `firewall: nftables`."
        );
    }

    private static bool IsPublic(string address)
    {
        if (!Address.IsIPv6(address))
            return Address.IsPublic(address);
        var parsed = IPAddress.Parse(address);
        return GlobalUnicast.Contains(parsed) && !Documentation.Contains(parsed);
    }
}
