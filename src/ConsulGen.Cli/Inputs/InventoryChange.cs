using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>The two versions of an inventory that <c>plan</c> compares.</summary>
/// <param name="Old">Null for a new inventory.</param>
/// <param name="New">Null for a deleted one.</param>
internal sealed record InventoryChange(string InventoryPath, Compilation? Old, Compilation? New)
{
    /// <summary>Null if the inventory is new, or if its old version can't be read.</summary>
    public Topology? OldTopology => (Old as CompiledInventory)?.Topology;

    /// <summary>Null if the inventory is deleted, or can't be read.</summary>
    public Topology? NewTopology => (New as CompiledInventory)?.Topology;

    /// <summary>The start of the hash of the old version's commit, or null if it is a file.</summary>
    public string? Commit { get; private init; }

    /// <summary>The branch that has changed the inventory since that commit, or null if none has.</summary>
    public string? NewerBranch { get; private init; }

    /// <summary>The path of the old version, which differs after a move.</summary>
    public string OldPath { get; private init; } = InventoryPath;

    /// <summary>The changes of the other inventories that are checked together with this one.</summary>
    public ImmutableArray<InventoryChange> Others { get; private init; } = [];

    /// <summary>Pairs the inventories on disk with those of a revision, also if their files were renamed.</summary>
    /// <param name="patterns">Paths, which can have <c>*</c> and <c>?</c>.</param>
    /// <param name="output">The directory of the bundles.</param>
    /// <param name="defersFileChecks">See <see cref="CompileOptions.DefersFileChecks"/>.</param>
    /// <exception cref="InputException">Git can't answer, or an inventory can't be read.</exception>
    public static List<InventoryChange> FromGit(
        GitRevision git,
        List<string> patterns,
        string output,
        CliContext context,
        bool defersFileChecks = false
    )
    {
        if (patterns.Exists(pattern => pattern is "" or "-"))
            throw new InputException("--base needs the path of an inventory.");
        var paths = patterns
            .DefaultIfEmpty(DiskSpelling.Correct(InventoryInput.DefaultPath))
            .Select(Path.TrimEndingDirectorySeparator)
            .SelectMany(git.Expand)
            .ToList();
        var loader = new InventoryLoader(paths, git.Profile, context)
        {
            Output = output,
            DefersFileChecks = defersFileChecks,
        };
        var changes = paths
            .Distinct()
            .SelectMany(path => Read(path, loader, git))
            .DistinctBy(change => Path.GetFullPath(change.InventoryPath))
            .ToList();
        foreach (var added in changes.FindAll(change => change.Old is null))
            FollowRename(added, changes, git);

        var oldOnes = changes.Select(change => change.Old).OfType<Compilation>().ToList();
        var newOnes = changes.Select(change => change.New).OfType<Compilation>().ToList();
        return changes.ConvertAll(change => change with
        {
            Old = change.Old?.CompareWith(oldOnes),
            New = change.New?.CompareWith(newOnes),
            Others = [.. changes.Where(other => other.InventoryPath != change.InventoryPath)],
        });
    }

    /// <summary>Returns where a directory was, if it has moved together with the inventory.</summary>
    public string FindPathBeforeMove(string directory) =>
        Path.GetFullPath(Path.Combine(OldPath, Path.GetRelativePath(InventoryPath, directory)));

    private static IEnumerable<InventoryChange> Read(string path, InventoryLoader loader, GitRevision git)
    {
        if (!DiskSpelling.Exists(path) && git.Compile(path) is { } deleted)
        {
            // A deleted base is no deleted cluster.
            if (deleted is not CompiledInventory { IsIncomplete: true } partial || partial.Topology.Hosts.Any())
                yield return new InventoryChange(path, deleted, null);
            yield break;
        }

        var oldVersion = new OldVersion(git, path);
        var inventories = loader.Load(path, oldVersion.Watch);
        var former = oldVersion.Finish(inventories.Find(found => found.Path == path)?.Inventory);
        // If an inventory has become a base, report its cluster as deleted. FollowRename then looks for the inventory
        // that continues that cluster.
        var isBase = File.Exists(path) && !inventories.Exists(found => found.Path == path);
        if (isBase && former is CompiledInventory { IsIncomplete: false })
            yield return new InventoryChange(path, former, null);

        foreach (var found in inventories)
        {
            var old = git.Compile(found.Path);
            yield return new InventoryChange(found.Path, old, found.Inventory)
            {
                Commit = git.CommitOf(found.Path).Hash[..7],
                NewerBranch = git.FindNewerBranch(found.Path, old),
            };
        }
    }

    /// <summary>
    /// Pairs a new inventory with a deleted one that has its name, its ID or one of its servers. It updates <paramref
    /// name="changes"/>.
    /// </summary>
    private static void FollowRename(InventoryChange added, List<InventoryChange> changes, GitRevision git)
    {
        if (added.NewTopology is not { } topology)
            return;
        var deleted = changes.FindAll(change => change.New is null).ConvertAll(change => change.InventoryPath);
        var oldPath = deleted.Find(HasSameName) ?? FindInWholeRepository();
        if (oldPath is null)
            return;
        var old = git.Compile(oldPath);
        changes[changes.IndexOf(added)] = added with { Old = old, OldPath = oldPath };
        changes.RemoveAll(change => change.New is null && ReferenceEquals(change.Old, old));

        // A deleted directory with one inventory can be read as an inventory too, so the best match counts.
        string? FindInWholeRepository() =>
            deleted
                .Concat(git.ListDeleted(added.InventoryPath))
                .Where(path => IsContinued(git.Compile(path)))
                .OrderByDescending(HasSameName)
                .ThenByDescending(path => Path.GetFileName(path) == Path.GetFileName(added.InventoryPath))
                // The usual directory comes last, because it holds a project's inventories, and is rarely one itself.
                .ThenBy(path => Path.GetFileName(path) == Inventory.UsualDirectory)
                .FirstOrDefault();

        bool HasSameName(string path) => (git.Compile(path) as CompiledInventory)?.Topology.Name == topology.Name;

        bool IsContinued(Compilation? deletedInventory)
        {
            if (deletedInventory is not CompiledInventory { Topology: var other })
                return false;
            var otherChanges = changes.Where(change => !ReferenceEquals(change, added));
            var isTaken = otherChanges.Any(change => change.NewTopology?.Name == other.Name);
            return !isTaken && IsSameCluster(topology, other);
        }
    }

    private static bool IsSameCluster(Topology topology, Topology other)
    {
        var hasSameId = topology.Identity.Id.Length > 0 && topology.Identity.Id == other.Identity.Id;
        if (topology.Name == other.Name || hasSameId)
            return true;
        return InventoryOverlap.Find(topology, other).Any(pair => pair.Other.IsServer);
    }
}
