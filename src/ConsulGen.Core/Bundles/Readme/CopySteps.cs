using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The variables for the README's commands that copy <c>rootfs</c> to new hosts. They are the same for all hosts, and
/// read each address from <c>setup.sh</c>. So one more client changes no line.
/// </summary>
internal sealed class CopySteps(Topology topology) : ITemplateModel
{
    /// <summary>
    /// Whether a copy can start the hosts. The agents of an imported cluster have other files, which must go.
    /// </summary>
    public static bool IsPossible(Topology topology) =>
        topology.DeployedHosts.Any()
        && !topology.IsImported
        && !topology.DeployedHosts.OfType<Agent>().Any(agent => FinishedFiles.NeedsSecretOfHost(agent, topology));

    /// <summary>The directory with the bundle's datacenters.</summary>
    public string Directory => $"{topology.OutputPath}/{topology.Name}/hosts";

    public bool HasIpv6 => topology.DeployedHosts.Any(host => host.Address.Contains(':', StringComparison.Ordinal));

    /// <summary>Whether a host may need the changes of SELinux's policy that only install.sh makes.</summary>
    public bool NeedsSelinuxPolicy =>
        topology.DeployedHosts.Any(host =>
            host.IsRedHat && (host is LoadBalancer or Agent { Resolver: DnsResolver.Dnsmasq } || host.Site is not null)
        );
}
