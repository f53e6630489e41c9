using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Says what a team loses with <c>templates: { NAME: false }</c>.</summary>
public static class LeftOutFiles
{
    public static void Report(Topology topology, FindingBag findings)
    {
        foreach (var (name, span, _) in topology.Templates.LeftOut)
        {
            var file = OptionalTemplates.Find(name);
            var hosts = topology.Managed.Hosts.Where(host => WouldHave(host, file)).Select(host => host.Name).ToList();
            if (hosts.Count == 0 && file != OptionalFiles.Readme)
                UnusedSettings.Report(
                    findings,
                    span,
                    $"templates.{name}",
                    "no file of this bundle comes from that template",
                    "Remove it."
                );
            else if (DescribeLoss(file) is { } loss)
                findings.Add(
                    "protective-file-left-out",
                    span,
                    $"Without `{name}` on {HostNames.Short(hosts, maxNames: 3)}, {loss}.",
                    "Remove this line, unless another tool does that file's job."
                );
        }
    }

    private static bool WouldHave(Host host, OptionalFiles file) =>
        (file, host with { LeftOutFiles = OptionalFiles.None }) switch
        {
            (OptionalFiles.BindAddress, Agent agent) => RaftReplay.CanUseSocket(agent),
            (OptionalFiles.FirewallCheck, not Agent { Install.Systemd: false }) => host.Firewall is not null,
            (OptionalFiles.KeepalivedSysctl, LoadBalancer balancer) => balancer.Vip is not null,
            (OptionalFiles.NftablesDropIn or OptionalFiles.NftablesWatch, _) =>
                host.Firewall?.Tool == FirewallTool.Nftables,
            (OptionalFiles.NginxDropIn or OptionalFiles.NginxSysctl, LoadBalancer balancer) =>
                balancer.Kind == BalancerSoftware.Nginx,
            (OptionalFiles.Rejoin, Agent agent) => agent.HasRejoinUnit,
            _ => false,
        };

    /// <returns>The end of a sentence. Null if the file only tunes or explains something.</returns>
    private static string? DescribeLoss(OptionalFiles file) =>
        file switch
        {
            OptionalFiles.BindAddress => "a starting server can lose configuration entries, because of a bug in Consul",
            OptionalFiles.FirewallCheck => "the ports are open to everyone if the firewall starts late or fails",
            OptionalFiles.KeepalivedSysctl => "a proxy can't listen on the `vip` while another machine has it",
            OptionalFiles.NftablesDropIn => "each reload of nftables removes the rules for Consul's ports",
            OptionalFiles.NftablesWatch => "Consul's ports stay open after another tool has flushed all rules",
            OptionalFiles.NginxDropIn => "nginx stays down if it starts before the machine has its address",
            OptionalFiles.Rejoin => "a client that has lost all servers doesn't join again by itself",
            _ => null,
        };
}
