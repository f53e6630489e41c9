using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutNetworks : LintRule
{
    private const int ManyFirewalls = 50;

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
                    "Set the datacenter's `networks` to the networks of all its machines."
                );
            else if (count >= ManyFirewalls)
                report(
                    datacenter.Span,
                    $"The firewalls of {datacenter.Name} list each agent. If you add or remove one, you must deploy "
                        + $"{Limits.Count(count)} hosts.",
                    "Set the datacenter's `networks` to the networks of its hosts, such as `networks: [10.1.0.0/16]`."
                );
        }
    }
}
