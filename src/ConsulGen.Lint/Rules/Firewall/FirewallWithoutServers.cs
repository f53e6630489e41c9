using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutServers : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        foreach (var datacenter in topology.Datacenters.Where(d => d.Servers.IsEmpty && d.Networks.IsEmpty))
            foreach (var client in datacenter.Clients)
            {
                if (client.Firewall is not { } firewall || AllowsGossipFromOutside(firewall))
                    continue;
                reportOnce(
                    firewall.Span,
                    $"The firewall of {client.Name} {firewall.Blocks} the servers of {datacenter.Name}. They are not "
                        + $"in this inventory, so ConsulGen can't allow their addresses. The servers report "
                        + $"{client.Name} as failed.",
                    "Add the servers' addresses to `firewall.allow.serf_lan`, or set the datacenter's `networks`."
                );
            }
    }

    private static bool AllowsGossipFromOutside(Firewall firewall) =>
        firewall.Allowed.Any(allowed => allowed.Port == "serf_lan" && !allowed.Sources.IsEmpty);
}
