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
            var hosts = new Lazy<Dictionary<string, Host>>(() =>
                datacenter
                    .Agents.Concat<Host>(datacenter.LoadBalancers)
                    .GroupBy(h => h.Address)
                    .ToDictionary(g => g.Key, g => g.First())
            );
            foreach (
                var sharing in datacenter
                    .LoadBalancers.Where(b => b.Vip is not null)
                    .GroupBy(b => b.PublicAddress)
            )
            {
                var vip = sharing.Key;
                var span = sharing.First().Vip!.Span;
                if (hosts.Value.TryGetValue(vip, out var owner))
                    report(
                        span,
                        $"The virtual IP {vip} is already the address of {owner.Name}, so connections can reach the "
                            + $"wrong machine.",
                        "Set `vip` to an address that no host has."
                    );
                if (
                    sharing.FirstOrDefault(b => b.Address.Length > 0 && Address.IsIPv4(b.Address) != Address.IsIPv4(vip)
                    ) is
                    { } other
                )
                    report(
                        other.AddressSpan,
                        $"keepalived doesn't start on {other.Name}, because its address "
                            + $"{other.Address.Truncate()} and the `vip` {vip} have different IP versions.",
                        "Use IPv4 for both the host and the `vip`, or IPv6 for both."
                    );
            }
        }

        if (
            topology.LoadBalancers.Any(b => b.Vip is not null)
            && topology.Secrets.GetValueOrDefault(VipPassword.Name) is { Source: not SecretSource.File } secret
        )
            report(
                secret.Span,
                $"keepalived can't read `{VipPassword.Name}`, because this secret isn't a file on the host.",
                $"Put the password into a file on each load balancer. In `secrets`, write its path, such as "
                    + $"`{VipPassword.Name}: {{ file: /etc/keepalived/password }}`."
            );
    }
}
