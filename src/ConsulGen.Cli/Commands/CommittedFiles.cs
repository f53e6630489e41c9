using ConsulGen.Core.Bundles;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

/// <summary>Reads what <c>plan --base</c> compares besides the inventories. It needs no password.</summary>
/// <param name="output">The directory of the bundles.</param>
internal sealed class CommittedFiles(GitRevision git, string output)
{
    private const int MaxIndexBytes = 64 * 1024 * 1024;

    /// <returns>Null if the old inventory has no committed bundle.</returns>
    public ICommittedBundle? FindBundle(InventoryChange change)
    {
        if (change.Old?.Topology is not { } old)
            return null;
        var directory = git.OpenDirectory(LocalPath.Join(output, old.Name), change.InventoryPath);
        return directory?.Paths.Contains(Manifest.FileName) is true ? directory : null;
    }

    /// <summary>The indexes of each cluster whose secrets are in Git, before or after the change.</summary>
    public IEnumerable<SecretsChange> ReadSecrets(InventoryChange change)
    {
        if (change.New is not { Topology: { } topology, HasErrors: false })
            yield break;
        var inventory = change.InventoryPath;
        var directory = new SecretsArguments(topology, inventory).Directory;
        // A stranger's pull request can set the path.
        if (LinkPolicy.WorkTreeOf(directory) != LinkPolicy.WorkTreeOf(inventory))
            yield break;

        var old = change.Old?.Topology;
        var oldFiles = old is null
            ? null
            : git.OpenDirectory(new SecretsArguments(old, inventory).Directory, inventory);
        var isCommitted = SecretsInGit.IsCommitted(directory, inventory);
        foreach (var cluster in topology.RequiredSecrets.Clusters)
        {
            var file = cluster.PathOf(SecretFiles.Index);
            var oldText = oldFiles?.Read([file]).GetValueOrDefault(file);
            var path = LocalPath.Join(directory, file);
            if ((oldText is not null || (isCommitted && File.Exists(path))) && !cluster.IsEmpty)
                yield return new SecretsChange(cluster, path, SecretIndex.TryParse(oldText ?? ""), ReadIndex(path));
        }
    }

    /// <returns>Null if the file is missing or damaged, or if a link leads out of the repository.</returns>
    private static SecretIndex? ReadIndex(string path)
    {
        try
        {
            LinkPolicy.CheckBelow(LinkPolicy.RepositoryOf(path), path);
            var bytes = InputFile.Read(path, MaxIndexBytes, isLinkChecked: true);
            return SecretIndex.TryParse(Encoding.UTF8.GetString(bytes));
        }
        catch (InputException)
        {
            return null;
        }
    }
}
