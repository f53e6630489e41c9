using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The variables for the README's two commands that start one host with a copy of <c>rootfs</c>.</summary>
/// <param name="Directory">The host's directory in the bundle, or in the export if the cluster has secrets.</param>
/// <param name="Address">For SSH.</param>
internal sealed record ExampleCopy(string Name, string Directory, string Address) : ITemplateModel
{
    /// <summary>The target of rsync, which needs brackets around an IPv6 address.</summary>
    public string Target =>
        Address.Contains(':', StringComparison.Ordinal) ? $"root@[{Address}]:/" : $"root@{Address}:/";

    /// <summary>Whether a host may need the changes of SELinux's policy that only install.sh makes.</summary>
    public bool NeedsSelinuxPolicy { get; private init; }

    /// <summary>Null if a copy can't start the hosts. Imported agents have other files, which must go.</summary>
    public static ExampleCopy? Find(Topology topology)
    {
        // Prefer a server, so that one more client changes no line.
        var host = topology.DeployedHosts.MinBy(host => host.Role == Role.Server ? 0 : 1);
        if (host is null || topology.IsImported)
            return null;
        if (topology.DeployedHosts.OfType<Agent>().Any(agent => FinishedFiles.NeedsSecretOfHost(agent, topology)))
            return null;
        var directory = topology.RequiredSecrets.IsEmpty
            ? $"{topology.OutputPath}/{topology.Name}/{host.BundlePath}"
            : $"export/{new ExportNames(topology).DirectoryOf(host)}";
        return new(host.Name, directory, host.SshHost ?? host.Address)
        {
            NeedsSelinuxPolicy = topology.DeployedHosts.Any(one =>
                one.IsRedHat && (one is LoadBalancer or Agent { Resolver: DnsResolver.Dnsmasq } || one.Site is not null)
            ),
        };
    }
}
