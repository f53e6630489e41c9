using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutServers : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var datacenter in topology.Datacenters.Where(d => d.Servers.IsEmpty && d.Networks.IsEmpty))
            foreach (var client in datacenter.Clients)
                if (
                    client.Firewall is { } firewall
                    && !firewall.Allowed.Any(a => a.Port == "serf_lan" && !a.Sources.IsEmpty)
                    && reported.Add(firewall.Span)
                )
                    report(
                        firewall.Span,
                        $"The firewall of {client.Name} blocks the servers of {datacenter.Name}. They are not in this "
                            + $"inventory, so ConsulGen can't allow their addresses. The servers report {client.Name} "
                            + $"as failed.",
                        "Add the servers' addresses to `firewall.allow.serf_lan`, or set the datacenter's `networks`."
                    );
    }
}
