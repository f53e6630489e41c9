using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>
/// Compares the files that can have changed with the directory on disk, path by path. It decides what to report, to
/// delete and to write, and changes nothing.
/// </summary>
internal sealed class BundleComparison
{
    private readonly string _directory;
    private readonly bool _force;
    private readonly bool _hasManifest;
    private readonly Dictionary<string, ChangeKind> _changes = [];
    private readonly List<BundleEntry> _toWrite = [];
    private readonly Dictionary<string, DiskEntry> _disk = [];

    /// <summary>What the manifest on disk says about the files that can have changed, and about stale ones.</summary>
    private readonly Dictionary<string, string> _formerHashes = [];

    /// <summary>Files and links to delete. On macOS and Windows, a path in another case finds them too.</summary>
    private readonly HashSet<string> _dropped = new(
        OperatingSystem.IsLinux() ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase
    );

    /// <summary>Directories to delete, if they contain only what is deleted too.</summary>
    private readonly HashSet<string> _staleDirectories = [];

    /// <summary>Whether each directory of the bundle can be created. It can't if something else has its path.</summary>
    private readonly Dictionary<string, bool> _open = new() { [""] = true };

    public BundleComparison(BundleSurvey survey, bool force)
    {
        survey.Place.Check();
        (Survey, _force, _directory) = (survey, force, Path.GetFullPath(survey.Place.DirectoryPath));
        if (survey is { HasManifest: true, Suspects.Count: 0 })
            return;
        var files = survey.Index.Files;
        var isSettled = new bool[files.Length];
        var stale = new List<string>();
        var manifest = Find(Manifest.FileName) is { Kind: EntryKind.File, Length: > 0 }
            ? File.ReadAllBytes(FullPath(Manifest.FileName))
            : [];
        // The manifest also shows what another build has changed since the survey.
        _hasManifest = Manifest.TryRead(manifest, (path, hash) =>
        {
            var at = survey.Index.IndexOf(path);
            if (at < 0)
                stale.Add(path);
            if (at >= 0 && files[at].Sha256 == hash && !survey.Suspects.ContainsKey(path))
                isSettled[at] = true;
            else
                _formerHashes[path] = hash;
        });
        if (_hasManifest)
            stale.ForEach(CompareStaleFile);
        for (var i = 0; i < files.Length; i++)
            if (!isSettled[i] || !_hasManifest)
                CompareFile(files[i]);
    }

    public BundleSurvey Survey { get; }

    public BundleChanges Changes =>
        new(
            [.. _changes.Select(c => new BundleChange(c.Key, c.Value)).OrderBy(c => c.Path, StringComparer.Ordinal)],
            Survey.Index.Files.Length
        );

    /// <summary>False if all differences are files that must be kept.</summary>
    public bool HasWork => _toWrite.Count > 0 || _dropped.Count > 0;

    /// <summary>Each function builds the files to write of one part, so that they aren't all in memory.</summary>
    public List<Func<IEnumerable<BundleFile>>> ListPartsToWrite() =>
        [
            .. _toWrite
                .GroupBy(file => file.Part, file => file.Path)
                .Select<IGrouping<int, string>, Func<IEnumerable<BundleFile>>>(part =>
                    part.Key == BundleIndex.PartOfManifest ? () => [Survey.Index.Manifest]
                    : part.All(path => Survey.Suspects.GetValueOrDefault(path) is not null)
                        ? () => part.Select(path => Survey.Suspects[path]!)
                    : () => Survey.Bundle.Part(part.Key).IntersectBy(part, file => file.Path)
                ),
        ];

    /// <summary>Whether an old file has this path, so that its directory exists. False for the manifest.</summary>
    public bool Replaces(string path) =>
        path != Manifest.FileName && _changes.GetValueOrDefault(path) == ChangeKind.Changed;

    /// <summary>Without the manifest, which is replaced in one step.</summary>
    public List<string> ListFilesToDelete() => [.. _dropped.Where(path => path != Manifest.FileName)];

    /// <summary>Call it after the files are deleted. It returns directories one by one, when they are empty.</summary>
    public IEnumerable<string> ListDirectoriesToDelete() =>
        _staleDirectories
            .Where(path => !_open.GetValueOrDefault(path) && Find(path).Kind == EntryKind.Directory)
            .OrderDescending(StringComparer.Ordinal)
            .Where(path => !Directory.EnumerateFileSystemEntries(FullPath(path)).Any());

    private void CompareStaleFile(string path)
    {
        RelativePath.AddParents(_staleDirectories, path);
        var entry = Find(path);
        if (entry.Kind is not (EntryKind.File or EntryKind.Link))
            return;
        if (_force || (entry.Kind == EntryKind.File && IsAsWritten(path, Hash(path))))
            Drop(path, ChangeKind.Removed);
        else
            Report(path, ChangeKind.Edited);
    }

    private void CompareFile(BundleEntry file)
    {
        if (!IsOpen(RelativePath.Parent(file.Path)))
            return;
        var entry = _dropped.Contains(file.Path) ? default : Find(file.Path);
        var hash = entry.Kind == EntryKind.File ? Hash(file.Path) : "";
        switch (entry.Kind)
        {
            case EntryKind.None:
                Write(file, ChangeKind.Added);
                break;
            case EntryKind.File when hash == file.Sha256:
                if (!FileContent.HasModeOf(entry.Mode, file.Executable))
                    Write(file, ChangeKind.Changed);
                break;
            case EntryKind.File when _force || IsAsWritten(file.Path, hash):
                Write(file, ChangeKind.Changed);
                break;
            case EntryKind.File:
                Report(file.Path, IsOurs(file.Path) ? ChangeKind.Edited : ChangeKind.InTheWay);
                break;
            case EntryKind.Link when _force:
                Write(file, ChangeKind.Changed);
                break;
            case EntryKind.Directory when (_force || _staleDirectories.Contains(file.Path)) && IsEmptied(file.Path):
                _staleDirectories.Add(file.Path);
                Write(file, ChangeKind.Added);
                break;
            default:
                Report(file.Path, ChangeKind.InTheWay);
                break;
        }
    }

    /// <summary>Whether everything in a directory is deleted.</summary>
    private bool IsEmptied(string directory) =>
        Directory
            .EnumerateFileSystemEntries(FullPath(directory))
            .Select(entry => $"{directory}/{Path.GetFileName(entry)}")
            .All(path =>
                _dropped.Contains(path)
                || (_staleDirectories.Contains(path) && Find(path).Kind == EntryKind.Directory && IsEmptied(path))
            );

    /// <summary>Finds nothing below a symbolic link.</summary>
    private DiskEntry Find(string path)
    {
        if (_disk.TryGetValue(path, out var known))
            return known;
        var isReachable = path.Length == 0 || Find(RelativePath.Parent(path)).Kind == EntryKind.Directory;
        return _disk[path] = isReachable ? DiskEntry.Read(FullPath(path)) : default;
    }

    /// <summary>
    /// A file or link in the place of a directory is reported once, not for each file in the directory.
    /// </summary>
    private bool IsOpen(string directory)
    {
        if (_open.TryGetValue(directory, out var known))
            return known;
        var open = IsOpen(RelativePath.Parent(directory));
        if (open && Find(directory).Kind is EntryKind.File or EntryKind.Link && !_dropped.Contains(directory))
        {
            open = _force;
            if (_force)
                Drop(directory, ChangeKind.Removed);
            else
                Report(directory, ChangeKind.InTheWay);
        }

        return _open[directory] = open;
    }

    /// <summary>
    /// The manifest doesn't contain its own hash. Any valid manifest can be replaced, because each build creates it
    /// again.
    /// </summary>
    private bool IsAsWritten(string path, string hash) =>
        _hasManifest && (path == Manifest.FileName || _formerHashes.GetValueOrDefault(path) == hash);

    private bool IsOurs(string path) => path == Manifest.FileName || (_hasManifest && _formerHashes.ContainsKey(path));

    private void Write(BundleEntry file, ChangeKind kind)
    {
        _toWrite.Add(file);
        if (kind == ChangeKind.Changed)
            _dropped.Add(file.Path);
        Report(file.Path, kind);
    }

    private void Drop(string path, ChangeKind kind)
    {
        _dropped.Add(path);
        Report(path, kind);
    }

    private void Report(string path, ChangeKind kind) => _changes.TryAdd(path, kind);

    private string Hash(string path) => FileContent.Hash(FullPath(path), Find(path).Length);

    private string FullPath(string path) => Path.Join(_directory, path);
}

/// <summary>
/// What a build did, or would do, to a bundle on disk, sorted by path. It ignores files that aren't part of the bundle.
/// </summary>
/// <param name="Files">Number of files in the bundle.</param>
public sealed record BundleChanges(ImmutableArray<BundleChange> Changes, int Files)
{
    public bool IsUpToDate => Changes.IsEmpty;
}

/// <param name="Path">Relative to the bundle, with <c>/</c>.</param>
public readonly record struct BundleChange(string Path, ChangeKind Kind);

/// <summary>
/// What a build does with a path. <see cref="Edited"/> and <see cref="InTheWay"/> are kept. If <c>--force</c> replaces
/// them, they are <see cref="Changed"/> or <see cref="Removed"/>.
/// </summary>
public enum ChangeKind
{
    Added,

    /// <summary>
    /// An earlier build wrote it, and the new content or its executable bit differs.
    /// </summary>
    Changed,

    /// <summary>An earlier build wrote it, and this one doesn't.</summary>
    Removed,

    /// <summary>An earlier build wrote it, and someone edited it since.</summary>
    Edited,

    /// <summary>No build wrote it: a file, a symbolic link, or a directory in the place of a file.</summary>
    InTheWay,
}
