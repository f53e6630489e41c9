using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Reads what <c>plan --base</c> compares besides one inventory. It needs no password.</summary>
/// <param name="output">The directory of the bundles.</param>
internal sealed class CommittedFiles(GitRevision git, string output)
{
    private const int MaxFileBytes = 64 * 1024 * 1024;

    private readonly Dictionary<string, GitDirectory?> _oldSecrets = [];

    /// <summary>Finds the bundle in the old commit.</summary>
    /// <returns>Null if the old inventory has no committed bundle, or if the inventory is deleted.</returns>
    public ICommittedBundle? FindBundle(InventoryChange change)
    {
        if (change is not { OldTopology: { } old, New: not null })
            return null;
        var isElsewhere = output == CommandOptions.DefaultOutput && !Directory.Exists(output);
        var bundles = isElsewhere ? Resolve(FindProjectDirectory(change), output) : output;
        var directory = OpenOldDirectory(LocalPath.Join(bundles, old.Name), change);
        return directory?.Has(Manifest.FileName) is true ? directory : null;
    }

    /// <summary>The indexes of each cluster whose secrets are in Git, before or after the change.</summary>
    public IEnumerable<SecretsChange> ReadSecrets(InventoryChange change)
    {
        if (change.New is not CompiledInventory { Topology: var topology, HasErrors: false })
            yield break;
        var inventory = change.InventoryPath;
        var arguments = new SecretsArguments(topology, inventory);
        var project = FindProjectDirectory(change);
        var directory = Resolve(project, arguments.Directory);
        var old = change.OldTopology;
        var oldFiles = OpenOldSecrets(project, change);
        var isCommitted = SecretsInGit.IsCommitted(directory, inventory, git.Session);
        foreach (var cluster in topology.RequiredSecrets.Clusters)
        {
            var oldCluster = old?.RequiredSecrets.Clusters.FirstOrDefault(c => Overlaps(c, cluster)) ?? cluster;
            var oldPath = oldCluster.PathOf(SecretFiles.Index);
            var hadIndex = oldFiles?.Has(oldPath) is true;
            var path = LocalPath.Join(directory, cluster.PathOf(SecretFiles.Index));
            var hasIndexInGit = hadIndex || (isCommitted && File.Exists(path));
            if (!hasIndexInGit || cluster.IsEmpty)
                continue;
            var index = SecretIndex.TryParse(ReadText(path, inventory) ?? "");
            var files = (index?.ListFiles() ?? [])
                .Select(name => new ListedFile(name, oldCluster.PathOf(name), Resolve(directory, cluster.PathOf(name))))
                .ToList();
            var oldIndex = SecretIndex.TryParse(oldFiles?.Read([oldPath]).GetValueOrDefault(oldPath) ?? "");
            var secrets = new SecretsChange(cluster, path, oldIndex, index);
            yield return secrets with
            {
                IsOldUnreadable = hadIndex && oldIndex is null,
                LostFiles = [.. ListLostFiles(files, oldFiles)],
                IsFileChanged = CompareFiles(files, oldFiles, directory, inventory),
                Returning = FindReturning(secrets, inventory),
                SecretsCommand = (arguments with { DirectoryOption = directory }).FormatCommand("secrets"),
            };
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

    /// <summary>The directory in which the team runs ConsulGen: this one, or else a parent of the inventory.</summary>
    private string FindProjectDirectory(InventoryChange change)
    {
        var inventory = change.InventoryPath;
        if (change.New is not CompiledInventory { Topology: { Deploy.Secrets: null } topology, HasErrors: false })
            return ".";
        var directory = new SecretsArguments(topology, inventory).Directory;
        if (Directory.Exists(directory) || topology.RequiredSecrets.IsEmpty)
            return ".";
        return SecretsInGit.ListParents(inventory).FirstOrDefault(HasSecrets, ".");

        bool HasSecrets(string parent) =>
            SecretsInGit.IsCommitted(Resolve(parent, directory), inventory, git.Session)
            || OpenOldSecrets(parent, change)?.Paths.Any() is true;
    }

    private static string Resolve(string parent, string path) =>
        parent == "." || Path.IsPathRooted(path) ? path : LocalPath.Join(parent, path);

    private GitDirectory? OpenOldSecrets(string project, InventoryChange change)
    {
        if (change.OldTopology is not { } old)
            return null;
        var directory = new SecretsArguments(old, change.InventoryPath).Directory;
        if (old.Deploy.Secrets is null)
            directory = Resolve(project, directory);
        return _oldSecrets.GetOrAdd(directory, _ => OpenOldDirectory(directory, change));
    }

    /// <summary>A team can commit only the public files, or all but the CA's key.</summary>
    private static IEnumerable<string> ListLostFiles(List<ListedFile> files, GitDirectory? oldFiles)
    {
        var hasPrivateFiles = files.Exists(file => file.Name == SecretFiles.StateKey && File.Exists(file.Path));
        return from file in files
               let wasCommitted = oldFiles?.Has(file.OldPath) is true
               where wasCommitted || (hasPrivateFiles && file.Name != SecretFiles.CaKey)
               where !File.Exists(file.Path)
               select file.Name;
    }

    /// <inheritdoc cref="SecretsChange.IsFileChanged"/>
    private Dictionary<string, bool> CompareFiles(
        List<ListedFile> files,
        GitDirectory? oldFiles,
        string directory,
        string inventory
    )
    {
        if (oldFiles is null || files.Count == 0 || !git.CommitOf(inventory).Covers(directory))
            return [];
        // Git finds the few candidates fast. They include files that have only moved, or got another mode.
        var candidates = git.CommitOf(inventory).ListChangedFiles(directory).ToHashSet();
        return files
            .Where(file => oldFiles.Has(file.OldPath) && File.Exists(file.Path))
            .ToDictionary(file => file.Name, IsChanged);

        bool IsChanged(ListedFile file) =>
            candidates.Contains(Path.GetFullPath(file.Path))
            && !oldFiles.Contains(new BundleFile(file.OldPath, ReadText(file.Path, inventory) ?? ""));
    }

    /// <inheritdoc cref="SecretsChange.Returning"/>
    private List<SecretReference>? FindReturning(SecretsChange secrets, string inventory)
    {
        var added = secrets.Added.ToDictionary(reference => reference, reference => secrets.New!.Secrets[reference]);
        if (added.Count == 0)
            return [];
        var firstCreated = added.Values.Min(entry => entry.Created);
        var commit = git.CommitOf(inventory);
        // Without the text of earlier commits, only a secret that is newer than the base can't have been removed.
        if (commit.ListRemovedLines(secrets.Path, firstCreated) is not { } lines)
            return commit.IsOlderThan(firstCreated) ? [] : null;
        var removed = lines.SelectMany(line => line.Split('"')).ToHashSet();
        var returning = secrets.Added.Where(reference => removed.Contains(added[reference].Hash)).ToList();
        return returning.Count > 0 || commit.HasHistorySince(secrets.Path, firstCreated) ? returning : null;
    }

    /// <summary>Whether both have a datacenter in common. Their directory changes with <c>federation</c>.</summary>
    private static bool Overlaps(ClusterSecrets old, ClusterSecrets next) =>
        old.Datacenters.IntersectBy(next.Datacenters.Select(d => d.Name), d => d.Name).Any();

    /// <summary>Reads a file of the work tree, with the line ends that it has in Git.</summary>
    /// <returns>Null if the file is missing, too large or no text, or outside of the inventory's repository.</returns>
    private static string? ReadText(string path, string inventory)
    {
        try
        {
            // A stranger's pull request can set the path.
            LinkPolicy.CheckBelow(LinkPolicy.RepositoryOf(inventory), path);
            var file = InputFile.ReadText(path, MaxFileBytes, isLinkChecked: true);
            return file.Text.Replace("\r\n", "\n", StringComparison.Ordinal);
        }
        catch (InputException)
        {
            return null;
        }
    }

    /// <param name="Name">As the new index lists it.</param>
    /// <param name="OldPath">Below the old commit's directory of secrets.</param>
    /// <param name="Path">In the work tree, from the current directory.</param>
    private sealed record ListedFile(string Name, string OldPath, string Path);
}
