using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 1914 and 7619.</remarks>
internal sealed class WanAddressUnreachable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in WanPool.Find(topology).SelectMany(p => p.Members))
        {
            var servers = datacenter
                .Servers.Where(s => s.Ports["serf_wan"].IsOpen && !s.Mesh.FederatesThroughGateways)
                .ToList();
            var hidden = servers.FindAll(s => Address.IsPrivate(AdvertisedAddress.FindWan(s)));
            if (servers.Find(s => Address.IsPublic(AdvertisedAddress.FindWan(s))) is { } other)
                report.ForHosts(
                    hidden,
                    server => server.Span,
                    hosts => $"{other.Name} has a public WAN address, but {hosts} "
                        + $"{(hosts.Count == 1 ? "has a private one" : "have private ones")}. Other datacenters must "
                        + $"reach all servers of {datacenter.Name}.",
                    "Set `wan_address` on each server.",
                    fileHelp: "Set `advertise_addr_wan` to an address that other datacenters can reach."
                );
        }
    }
}
