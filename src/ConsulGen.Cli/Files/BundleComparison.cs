using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>The differences between a bundle and its directory: what to report, to delete and to write.</summary>
internal sealed class BundleComparison
{
    private static readonly string[] DeployedDirectories =
    [
        "cluster",
        "deploy",
        "grafana",
        "hosts",
        "pools",
        "prometheus",
    ];

    private readonly DiskTree _disk;
    private readonly ConcurrentDictionary<string, BundleFile> _filesToWrite = [];
    private readonly HashSet<string> _bundlePaths;
    private readonly Lazy<HashSet<string>> _trackedFiles;

    /// <summary>The directories that <see cref="FilesToWrite"/> go into.</summary>
    private readonly HashSet<string> _requiredDirectories;

    /// <summary>The paths that earlier builds wrote.</summary>
    private readonly HashSet<string> _earlierPaths;

    /// <summary>Renders the bundle, and reads the directory. It changes nothing.</summary>
    /// <param name="directory">A full path. It needn't exist.</param>
    /// <param name="force">Whether to replace and delete foreign files.</param>
    /// <param name="onFile">Called for each file, from several threads.</param>
    /// <exception cref="IOException">The directory can't be read.</exception>
    public BundleComparison(Bundle bundle, string directory, GitSession git, bool force, Action<BundleFile>? onFile)
    {
        _disk = new DiskTree(directory);
        _trackedFiles = new(() => ListTrackedFiles(directory, git));
        var paths = bundle.Render(file =>
        {
            onFile?.Invoke(file);
            if (!FileContent.Matches(Path.Join(directory, file.Path), _disk.Find(file.Path), file))
                _filesToWrite[file.Path] = file;
        });
        _bundlePaths = [.. paths];
        _requiredDirectories = [.. _filesToWrite.Keys.SelectMany(RelativePath.ListParents)];
        var hasSameManifest = !_filesToWrite.ContainsKey(Manifest.FileName);
        _earlierPaths = hasSameManifest ? _bundlePaths : [.. EarlierBuilds.ReadPaths(directory)];

        Changes = ListChanges(force);
        if (Changes.ListForeignFiles().Count > 0)
        {
            _earlierPaths = [.. _earlierPaths, .. EarlierBuilds.ReadUnfinishedMerge(directory, git)];
            Changes = ListChanges(force);
        }
    }

    public BundleChanges Changes { get; }

    /// <summary>The files that are missing or differ.</summary>
    public IEnumerable<BundleFile> FilesToWrite => _filesToWrite.Values;

    /// <summary>The files and links that are replaced or removed.</summary>
    public IEnumerable<string> FilesToDelete =>
        Changes.Changes.Where(c => c.Kind is ChangeKind.Changed or ChangeKind.Removed).Select(c => c.Path);

    /// <summary>Returns the directories to delete if they become empty, each before its parent.</summary>
    public IEnumerable<string> ListObsoleteDirectories()
    {
        // A killed build can have deleted an earlier file, but not yet its directory.
        var obsoleteFiles = _earlierPaths.Concat(FilesToDelete).Where(path => !_bundlePaths.Contains(path));
        var parents = obsoleteFiles.SelectMany(RelativePath.ListParents).ToHashSet();
        return _disk
            .ListDirectories()
            .Where(path => !_requiredDirectories.Contains(path))
            .Where(path => parents.Contains(path) || IsInPlaceOfFile(path))
            .OrderDescending(StringComparer.Ordinal);
    }

    /// <summary>Returns the required directories that the disk has only in another case, parents first.</summary>
    public IEnumerable<string> ListRespelledDirectories() =>
        _requiredDirectories
            .Where(path => _disk.Find(path).Kind == EntryKind.None)
            .Intersect(_disk.ListDirectories(), StringComparer.OrdinalIgnoreCase)
            .Order(StringComparer.Ordinal);

    private BundleChanges ListChanges(bool force)
    {
        var changes = new List<BundleChange>();
        foreach (var path in _filesToWrite.Keys)
        {
            if (_disk.Find(path).Kind is EntryKind.None or EntryKind.Directory)
                changes.Add(new(path, ChangeKind.Added));
            else
                changes.Add(new(path, force || _earlierPaths.Contains(path) ? ChangeKind.Changed : ChangeKind.Foreign));
        }

        foreach (var path in _disk.ListFiles().Where(path => !_bundlePaths.Contains(path)))
        {
            if (_earlierPaths.Contains(path) || IsCacheOfRemovedModule(path))
                changes.Add(new(path, ChangeKind.Removed));
            else if (GetsDeployed(path) || _requiredDirectories.Contains(path) || IsInPlaceOfFile(path))
                changes.Add(new(path, force ? ChangeKind.Removed : ChangeKind.Foreign));
        }

        return new BundleChanges([.. changes.OrderBy(c => c.Path, StringComparer.Ordinal)], _bundlePaths.Count);
    }

    /// <summary>Whether the bundle has a file at this path, or at one of its parents.</summary>
    private bool IsInPlaceOfFile(string path) => RelativePath.ListParents(path).Append(path).Any(_bundlePaths.Contains);

    /// <summary>
    /// Whether Python has compiled this file from a module that the build removes. If it stayed without the vendored
    /// playbook's <c>.gitignore</c>, the next commit would add it.
    /// </summary>
    private bool IsCacheOfRemovedModule(string path)
    {
        // Python caches DIRECTORY/NAME.py as DIRECTORY/__pycache__/NAME.cpython-311.pyc.
        if (path.Split("/__pycache__/") is not [var directory, var name])
            return false;
        if (name.Split('.') is not [var stem, .., "pyc"])
            return false;
        var module = $"{directory}/{stem}.py";
        return _earlierPaths.Contains(module) && !_bundlePaths.Contains(module);
    }

    private bool GetsDeployed(string path)
    {
        var names = path.Split('/');
        // Python writes its cache whenever a vendored playbook runs. A committed one would run in place of the engine.
        if (names[0] == "deploy" && names.Contains("__pycache__"))
            return _trackedFiles.Value.Contains(path);
        return DeployedDirectories.Contains(names[0]) && !DesktopFile.Matches(path);
    }

    /// <summary>The files of the vendored playbook that Git tracks. Empty outside of a repository.</summary>
    private static HashSet<string> ListTrackedFiles(string directory, GitSession git)
    {
        if (git.FindRepository(directory) is not { } repository)
            return [];
        var entries = repository.ListTracked(Path.Join(directory, "deploy"));
        return [.. entries.Select(file => LocalPath.GetRelativePath(directory, Path.Join(repository.Root, file.Path)))];
    }
}
