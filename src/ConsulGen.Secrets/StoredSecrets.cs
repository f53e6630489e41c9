using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The secrets of an inventory as they are stored. Separate clusters have a subdirectory each.</summary>
/// <param name="Vault">Decrypts files, and encrypts all new secrets. Null if there is no password.</param>
public sealed record StoredSecrets(IReadOnlyDirectory Directory, AnsibleVault? Vault = null)
{
    /// <summary>Whether a cluster has a valid index, and none of its secrets is encrypted.</summary>
    public bool HasPlainCluster(Topology topology)
    {
        // The operation that follows reports a damaged index.
        var ignored = new ProblemCollector();
        return topology.RequiredSecrets.Clusters.Any(cluster =>
            ignored.Run(() => new SecretStore(Directory.OpenDirectory(cluster.Directory)).IsPlainText)
        );
    }

    /// <summary>Reads the headers of all indexes in the directory. It leaves out damaged ones.</summary>
    public List<SecretIndexHeader> ReadHeaders()
    {
        // The operation that follows reports a damaged index.
        var ignored = new ProblemCollector();
        var names = ignored.Run(() => Directory.ListDirectories().ToList()) ?? [];
        var texts = names
            .Prepend("")
            .Select(name => ignored.Run(() => Directory.OpenDirectory(name).ReadText(SecretFiles.Index)));
        return [.. texts.OfType<string>().Select(SecretIndexHeader.TryParse).OfType<SecretIndexHeader>()];
    }

    /// <summary>Opens each cluster that needs secrets.</summary>
    /// <inheritdoc cref="OpenCluster"/>
    internal List<StoredCluster> OpenClusters(Topology topology, DateTimeOffset? now = null)
    {
        var clusters = topology.RequiredSecrets.Clusters.Where(required => !required.IsEmpty);
        return [.. clusters.Select(required => new StoredCluster(required, OpenCluster(topology, required, now)))];
    }

    /// <param name="now">The time of new values. Null if the caller only reads.</param>
    /// <exception cref="SecretsException">The index is damaged, or belongs to another cluster.</exception>
    internal SecretStore OpenCluster(Topology topology, ClusterSecrets required, DateTimeOffset? now = null)
    {
        var store = new SecretStore(Directory.OpenDirectory(required.Directory), Vault, now);
        // A cluster without an index must not be created beside or above the secrets of another inventory.
        string[] neighbors = store.Index is null ? ["", .. Directory.ListDirectories()] : [];
        foreach (var other in neighbors.Select(name => new SecretStore(Directory.OpenDirectory(name))).Prepend(store))
        {
            if (other.Index is not { } index)
                continue;
            // A sibling is another separate cluster, which has its own subdirectory.
            var isSibling = other != store && index.Datacenter is not null && required.Directory.Length > 0;
            if (index.Cluster != topology.Name)
                throw new SecretsException(
                    $"{other.Directory} has the secrets of {index.Cluster}, and this inventory is {topology.Name}. Use "
                        + "another directory. If it is the same cluster, give the inventory that `name`."
                );
            var isInWrongPlace = other != store || (index.Datacenter ?? required.Directory) != required.Directory;
            if (!isSibling && isInWrongPlace)
                throw new SecretsException(
                    $"{other.Directory} has the secrets of {index.Datacenter ?? "all datacenters"}, and the inventory "
                        + $"needs those of {required.Datacenters[0].Name} in {store.Directory}. Move the files."
                );
        }

        return store;
    }
}
