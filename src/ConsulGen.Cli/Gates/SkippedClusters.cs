using System.IO.Enumeration;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>Finds the clusters that have left the inventories of a CI job, although nobody has retired them.</summary>
/// <param name="changes">The job's inventories, including the deleted ones.</param>
/// <param name="output">The directory of the bundles. Other jobs can use it too.</param>
internal sealed class SkippedClusters(GitRevision git, List<InventoryChange> changes, string output)
{
    private readonly List<InventoryChange> _listed = changes.FindAll(change => change.New is not null);

    /// <summary>Returns a problem for each of these clusters, by the name of its bundle.</summary>
    /// <param name="patterns">The job's paths and patterns.</param>
    public SortedDictionary<string, GateProblem> Find(List<string> patterns)
    {
        var problems = new SortedDictionary<string, GateProblem>(StringComparer.Ordinal);
        foreach (var bundle in Directory.Exists(output) ? Directory.GetDirectories(output) : [])
        {
            var name = Path.GetFileName(bundle);
            if (IsListed(name))
                continue;
            foreach (var pattern in patterns.Where(PathPattern.IsPattern))
                if (FindInventory(name, pattern) is { } path && Explain(name, path) is { } problem)
                    problems[name] = problem;
        }

        foreach (var deleted in changes.Where(change => change.New is null))
            if (deleted.OldTopology?.Name is { } name && Explain(name, deleted.InventoryPath) is { } problem)
                problems[name] = problem;
        return problems;
    }

    /// <summary>Whether a change only looks like a deletion, because its cluster is one of these.</summary>
    /// <param name="skipped">The result of <see cref="Find"/>.</param>
    public static bool IsAmong(InventoryChange change, SortedDictionary<string, GateProblem> skipped) =>
        change is { New: null, OldTopology: { } old } && skipped.ContainsKey(old.Name);

    /// <summary>The paths that give an inventory the same name: a directory, and a file of each extension.</summary>
    private static string[] ListForms(string path)
    {
        var stem = InventoryInput.IsPartOfDirectory(path) ? Path.ChangeExtension(path, null) : path;
        return [stem, stem + ".yml", stem + ".yaml"];
    }

    private static bool HasYaml(string path) =>
        DiskEntry.Read(path).Kind == EntryKind.Directory
            ? Directory.EnumerateFiles(path).Any(InventoryInput.IsPartOfDirectory)
            : InventoryInput.IsPartOfDirectory(path) && File.Exists(path);

    private bool IsListed(string name) => _listed.Exists(change => change.NewTopology?.Name == name);

    /// <summary>
    /// Returns the path of the inventory that a bundle's manifest names, if it fits the pattern or once did. Null if
    /// the bundle belongs to another job.
    /// </summary>
    private string? FindInventory(string name, string pattern)
    {
        if (EarlierBuilds.ReadHeaders(LocalPath.Join(output, name)) is not [{ Inventory: { } inventory }, ..])
            return null;
        var fileName = inventory == "." ? name : Path.GetFileName(inventory);
        if (!IsPlainFileName(fileName))
            return null;
        var directory = LocalPath.GetDirectoryName(pattern);
        var forms = ListForms(LocalPath.Join(directory, fileName));
        // A manifest has the name of the inventory's parent only if that is the usual one.
        var parent = Path.GetFileName(Path.GetFullPath(InventoryInput.DirectoryOf(pattern)));
        var isHere = parent == Inventory.UsualDirectory
            ? LocalPath.GetDirectoryName(inventory) == Inventory.UsualDirectory
            : forms.Any(HasYaml);
        if (!isHere)
            return null;
        return forms
            .Where(form => FileSystemName.MatchesSimpleExpression(pattern, form))
            .FirstOrDefault(form => Path.GetFileName(form) == fileName || git.CommitOf(form).EverHad(form));
    }

    /// <summary>
    /// Whether a name from a manifest is safe to show in messages. A stranger may have written the manifest.
    /// </summary>
    public static bool IsPlainFileName(string name) =>
        name.Length is > 0 and <= 200 && !name.StartsWith('.') && !name.Any(char.IsControl);

    /// <summary>Says how the cluster has left the job, and what to do.</summary>
    /// <returns>Null if the job checks the cluster, or if both its inventory and its bundle are gone.</returns>
    private GateProblem? Explain(string name, string inventory)
    {
        var forms = ListForms(inventory);
        if (IsListed(name) || _listed.Exists(change => forms.Contains(change.InventoryPath)))
            return null;
        if (File.Exists(inventory) && changes.Exists(change => change.InventoryPath == inventory))
            return new(
                GateRule.ClusterSkipped,
                $"`{inventory}` is now only a base, and no inventory of this job continues the cluster {name}.",
                "Keep the cluster in an inventory that extends it. If you have retired it, rename the base."
            );
        if (forms.FirstOrDefault(HasYaml) is { } moved)
            return new(
                GateRule.ClusterSkipped,
                $"The inventory of {name} is now `{moved}`, which this job doesn't check.",
                "Add it to the job's list."
            );
        var bundle = LocalPath.Join(output, name);
        if (EarlierBuilds.ReadHeaders(bundle).Count == 0)
            return null;
        return new(
            GateRule.ClusterSkipped,
            $"`{inventory}` is gone, but its bundle stays.",
            "If it has moved, add its new path to the job's list. "
                + $"If you have retired the cluster, delete `{bundle}` too."
        );
    }
}
