using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class VipUnusable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var balancersByVip = datacenter.LoadBalancers.Where(b => b.Vip is not null).GroupBy(b => b.PublicAddress);
            foreach (var balancers in balancersByVip)
                CheckAddress(datacenter, balancers.Key, [.. balancers], report);
        }

        if (topology.LoadBalancers.Any(b => b.Vip is not null))
            CheckPassword(topology, report);
    }

    private static void CheckAddress(Datacenter datacenter, string vip, List<LoadBalancer> balancers, Report report)
    {
        var hosts = datacenter.Agents.Concat<Host>(datacenter.LoadBalancers);
        if (hosts.FirstOrDefault(host => host.Address == vip) is { } owner)
            report(
                balancers[0].Vip!.Span,
                $"The virtual IP {vip} is already the address of {owner.Name}, so connections can reach the "
                    + $"wrong machine.",
                "Set `vip` to an address that no host has.",
                condition: "taken"
            );
        var mismatch = balancers.Find(b => b.Address.Length > 0 && Address.IsIPv4(b.Address) != Address.IsIPv4(vip));
        if (mismatch is not null)
            report(
                mismatch.AddressSpan,
                $"keepalived doesn't start on {mismatch.Name}, because its address "
                    + $"{mismatch.Address.Truncate()} and the `vip` {vip} have different IP versions.",
                "Use IPv4 for both the host and the `vip`, or IPv6 for both.",
                condition: "ip-version"
            );
    }

    private static void CheckPassword(Topology topology, Report report)
    {
        var secret = topology.Secrets.GetValueOrDefault(VipPassword.Name);
        if (secret is null || secret.Source == SecretSource.File)
            return;
        report(
            secret.Span,
            $"keepalived can't read `{VipPassword.Name}`, because this secret isn't a file on the host.",
            $"Put the password into a file on each load balancer. In `secrets`, write its path, such as "
                + $"`{VipPassword.Name}: {{ file: /etc/keepalived/password }}`.",
            condition: "password"
        );
    }
}
