using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// What <c>install.sh</c> needs on a host: the host's files of the bundle, and its own secrets. The engine's
/// <c>pack_host</c> sends the same files.
/// </summary>
public sealed class HostExport(Topology topology)
{
    private readonly ILookup<string, Host> _namesakes = topology.DeployedHosts.ToLookup(
        host => host.Name,
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>The host's name. If several datacenters have that name, a dot and the datacenter follow.</summary>
    public string DirectoryOf(Host host) =>
        _namesakes[host.Name].Skip(1).Any() ? $"{host.Name}.{host.Datacenter}" : host.Name;

    /// <summary>The files of a host with <see cref="Host.IsDeployed"/>, below <see cref="DirectoryOf"/>.</summary>
    /// <param name="getSecret">Returns the value of a reference in the secrets of the host's cluster.</param>
    /// <param name="clusterId">The ID of those secrets. Null if the cluster has none.</param>
    /// <param name="isNewCluster">Whether servers get the management token, which their first leader creates.</param>
    public IEnumerable<BundleFile> ListFiles(
        Host host,
        Func<string, string> getSecret,
        Guid? clusterId,
        bool isNewCluster
    )
    {
        var directory = DirectoryOf(host);
        foreach (var file in BundleBuilder.FilesOf(host, topology))
            yield return file with
            {
                Path = directory + file.Path[host.BundlePath.Length..],
            };
        yield return InstallEmitter.File with
        {
            Path = $"{directory}/install.sh",
        };
        foreach (var copy in topology.RequiredSecrets.For(host).DistinctBy(InstallConf.PathOf))
            yield return new($"{directory}/{InstallConf.PathOf(copy)}", getSecret(copy.Reference) + "\n");

        var origin = $"host={topology.Name}/{host.Datacenter}/{host.Name}\n";
        yield return new($"{directory}/secrets.conf", clusterId is null ? origin : $"{origin}cluster_id={clusterId}\n");
        var takesToken = isNewCluster && host is Agent agent && InstallConf.TakesManagementToken(agent, topology);
        if (takesToken && topology.RequiredSecrets.ClusterOf(host).ManagementToken is { } token)
            yield return new($"{directory}/management.token", (token.Literal ?? getSecret(token.Reference!)) + "\n");
    }
}
