using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Names the directories of an export.</summary>
internal sealed class ExportNames(Topology topology)
{
    private readonly Dictionary<string, int> _counts = topology
        .DeployedHosts.CountBy(host => host.Name, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The host's name. If several datacenters have that name, a dot and the datacenter follow.</summary>
    public string DirectoryOf(Host host) =>
        _counts.GetValueOrDefault(host.Name) > 1 ? $"{host.Name}.{host.Datacenter}" : host.Name;
}
