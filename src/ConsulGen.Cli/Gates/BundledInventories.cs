using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The inventories that the bundles name, in the work tree and in the base revision.</summary>
internal sealed class BundledInventories
{
    private readonly string _output;
    private readonly GitRevision? _git;

    /// <summary>The path that each bundle's manifest names, by the name of the bundle.</summary>
    private readonly SortedDictionary<string, string> _paths = new(StringComparer.Ordinal);

    /// <param name="output">The directory of the bundles.</param>
    /// <param name="git">Null without a base.</param>
    public BundledInventories(string output, GitRevision? git)
    {
        _output = output;
        _git = git;
        var isInRepository = LinkPolicy.WorkTreeOf(output) is { } root && root == LinkPolicy.WorkTreeOf(".");
        var onDisk = Directory.Exists(output) ? Directory.GetDirectories(output).Select(d => Path.GetFileName(d)) : [];
        var committed = git is not null && isInRepository ? git.List(output) : [];
        foreach (var name in onDisk.Union(committed).Where(SkippedClusters.IsPlainFileName))
        {
            var bundle = LocalPath.Join(output, name);
            var path = EarlierBuilds.ReadHeaders(bundle).FirstOrDefault()?.Inventory;
            if (path is null && committed.Contains(name))
                path = ReadOldInventoryPath(bundle, git!);
            // The manifest of an inventory that is a directory doesn't have that directory's name.
            if (path is not null)
                _paths[name] = path == "." ? name : path;
        }
    }

    /// <summary>Whether there is a bundle with this name, before or after the change.</summary>
    public bool Has(string name) => _paths.ContainsKey(name);

    /// <summary>Whether a bundle's manifest has this path for its inventory.</summary>
    public bool Names(string path) => _paths.ContainsValue(path);

    /// <summary>The paths that exist, before or after the change.</summary>
    public IEnumerable<string> ListPaths() =>
        _paths.Values.Distinct().Where(path => IsUsualPath(path) && (Path.Exists(path) || _git?.Has(path) is true));

    /// <summary>Returns a result for each bundle on disk that none of the other results is about.</summary>
    public IEnumerable<InventoryResult> ListSkipped(List<InventoryResult> results)
    {
        // An unreadable inventory has no name, and fails the gate anyway.
        if (results.Exists(result => result.IsUnreadable))
            return [];
        var names = results.Select(result => (result.Inventory as CompiledInventory)?.Topology.Name).ToHashSet();
        return from name in _paths.Keys
               let bundle = LocalPath.Join(_output, name)
               where !names.Contains(name) && Directory.Exists(bundle) && !results.Exists(r => r.Path == bundle)
               select new InventoryResult(bundle, null) { Problem = DescribeSkipped(bundle) };
    }

    private static string? ReadOldInventoryPath(string bundle, GitRevision git) =>
        Manifest.Parse(git.Read(LocalPath.Join(bundle, Manifest.FileName))?.Text ?? "")?.Header.Inventory;

    private static GateProblem DescribeSkipped(string bundle) =>
        new(
            GateRule.InventoryNotFound,
            $"No inventory in this directory or in `{Inventory.UsualDirectory}` builds `{bundle}`.",
            "Name the job's inventories on the command line. If you have retired the cluster, delete its bundle."
        )
        {
            Severity = Severity.Warning,
        };

    /// <summary>A stranger may have written the manifest, so its path must not lead anywhere else.</summary>
    public static bool IsUsualPath(string path) =>
        path.Split('/') is [_] or [Inventory.UsualDirectory, _]
        && SkippedClusters.IsPlainFileName(path.Split('/')[^1])
        && !path.AsSpan().ContainsAny(@"\:*?")
        && !path.StartsWith('-');
}
