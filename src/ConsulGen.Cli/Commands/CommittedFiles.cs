using ConsulGen.Core.Bundles;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

/// <summary>Reads what <c>plan --base</c> compares besides the inventories. It needs no password.</summary>
/// <param name="output">The directory of the bundles.</param>
internal sealed class CommittedFiles(GitRevision git, string output)
{
    private const int MaxIndexBytes = 64 * 1024 * 1024;

    /// <summary>Finds the bundle in the old commit.</summary>
    /// <returns>Null if the old inventory has no committed bundle.</returns>
    public ICommittedBundle? FindBundle(InventoryChange change)
    {
        if (change.Old?.Topology is not { } old)
            return null;
        var directory = OpenOldDirectory(LocalPath.Join(output, old.Name), change);
        return directory?.Paths.Contains(Manifest.FileName) is true ? directory : null;
    }

    /// <summary>The indexes of each cluster whose secrets are in Git, before or after the change.</summary>
    public IEnumerable<SecretsChange> ReadSecrets(InventoryChange change)
    {
        if (change.New is not { Topology: { } topology, HasErrors: false })
            yield break;
        var inventory = change.InventoryPath;
        var directory = new SecretsArguments(topology, inventory).Directory;
        var old = change.Old?.Topology;
        var oldFiles = old is null ? null : OpenOldDirectory(new SecretsArguments(old, inventory).Directory, change);
        var isCommitted = SecretsInGit.IsCommitted(directory, inventory);
        foreach (var cluster in topology.RequiredSecrets.Clusters)
        {
            var oldCluster = old?.RequiredSecrets.Clusters.FirstOrDefault(one => Overlaps(one, cluster)) ?? cluster;
            var oldText = oldFiles?.Read([oldCluster.PathOf(SecretFiles.Index)]).Values.SingleOrDefault();
            var path = LocalPath.Join(directory, cluster.PathOf(SecretFiles.Index));
            if ((oldText is null && !(isCommitted && File.Exists(path))) || cluster.IsEmpty)
                continue;
            var index = ReadIndex(path, inventory);
            var deleted =
                from file in index?.ListFiles() ?? []
                where oldFiles?.Paths.Contains(oldCluster.PathOf(file)) is true
                where !File.Exists(Path.Join(directory, cluster.PathOf(file)))
                select file;
            yield return new(cluster, path, SecretIndex.TryParse(oldText ?? ""), index) { DeletedFiles = [.. deleted] };
        }
    }

    /// <summary>Opens a directory of the old commit, also if it has moved together with the inventory.</summary>
    private GitDirectory? OpenOldDirectory(string path, InventoryChange change)
    {
        var directory = git.OpenDirectory(path, change.InventoryPath);
        if (directory is null || directory.Paths.Any() || change.OldPath == change.InventoryPath)
            return directory;
        return git.OpenDirectory(change.FindPathBeforeMove(path), change.InventoryPath);
    }

    /// <summary>Whether both have a datacenter in common. Their directory changes with <c>federation</c>.</summary>
    private static bool Overlaps(ClusterSecrets old, ClusterSecrets next) =>
        old.Datacenters.IntersectBy(next.Datacenters.Select(one => one.Name), one => one.Name).Any();

    /// <summary>Reads an index from the work tree.</summary>
    /// <returns>Null if the file is missing or damaged, or outside of the inventory's repository.</returns>
    private static SecretIndex? ReadIndex(string path, string inventory)
    {
        try
        {
            // A stranger's pull request can set the path.
            LinkPolicy.CheckBelow(LinkPolicy.RepositoryOf(inventory), path);
            var bytes = InputFile.Read(path, MaxIndexBytes, isLinkChecked: true);
            return SecretIndex.TryParse(Encoding.UTF8.GetString(bytes));
        }
        catch (InputException)
        {
            return null;
        }
    }
}
