using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/mattfinlayson/ansible-consul issue 16. <see cref="ApiWithoutAcl"/> reports the API.</remarks>
internal sealed class PortOpenToInternet : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var open = topology
            .Agents.Where(a => a.Firewall is null && Address.IsPublic(a.Address))
            .Where(a => a.Ports.Dns.Number == DnsService.StandardPort && a.Recursors is { Items.Length: > 0 })
            .Where(a => Listening.AddressFromOutside(a, "dns") == a.Address)
            .ToList();
        report.ForHosts(
            open,
            agent => Listening.SpanOf(agent, "dns").SpanOr(agent),
            hosts => $"A DNS resolver for all domains listens on the public address of {hosts}. Unless a "
                + $"firewall blocks port {hosts.First.Ports.Dns}, everyone on the internet can use it.",
            "Set `addresses.dns` to 127.0.0.1 or to a private address. Or add `firewall: nftables`.",
            fileHelp: "Set `addresses.dns` to 127.0.0.1 or to a private address."
        );
    }
}
