namespace ConsulGen.Cli;

/// <summary>
/// Compares a new bundle with the directory on disk, path by path. It decides what to report and what the next
/// directory contains, and changes nothing.
/// </summary>
internal sealed class BundleComparison
{
    private readonly DirectoryListing _disk;
    private readonly bool _force;
    private readonly Lazy<Manifest?> _former;
    private readonly List<BundleChange> _changes = [];
    private readonly HashSet<string> _reported = new(StringComparer.Ordinal);
    private readonly List<BundleEntry> _toWrite = [];

    /// <summary>Paths that the next directory won't contain.</summary>
    private readonly HashSet<string> _dropped = new(StringComparer.Ordinal);

    /// <summary>Directories with files that stay.</summary>
    private readonly HashSet<string> _occupied = new(StringComparer.Ordinal);

    /// <summary>Directories that no build created. They stay even if they are empty.</summary>
    private readonly HashSet<string> _foreign = new(StringComparer.Ordinal);

    /// <summary>Whether each directory of the bundle can be created. It can't if something else has its path.</summary>
    private readonly Dictionary<string, bool> _open = new(StringComparer.Ordinal) { [""] = true };

    public BundleComparison(DirectoryListing disk, BundleIndex index, bool force)
    {
        _disk = disk;
        _force = force;
        _former = new Lazy<Manifest?>(ReadManifest);
        var differing = HashDiffering(index.Files);
        CompareStaleFiles(index.Files);
        FindDirectoriesThatStay();
        for (var i = 0; i < differing.Length; i++)
            CompareFile(index.Files[i], differing[i]);
        _changes.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
    }

    public ImmutableArray<BundleChange> Changes => [.. _changes];

    /// <summary>False if all differences are files that must be kept.</summary>
    public bool HasWork => _toWrite.Count > 0 || _dropped.Count > 0;

    public IReadOnlyList<BundleEntry> ToWrite => _toWrite;

    /// <summary>Files and links that move to the next directory unchanged, including those of other programs.</summary>
    public IReadOnlyList<DiskEntry> ListUnchangedEntries() =>
        [.. _disk.Entries.Where(e => e.Kind != EntryKind.Directory && !_dropped.Contains(e.Path))];

    /// <summary>
    /// The directories of the next bundle, including itself. Existing ones have their mode, and new ones have mode 0.
    /// </summary>
    public IReadOnlyList<DiskEntry> Directories()
    {
        var directories = new HashSet<string>(_occupied, StringComparer.Ordinal) { "" };
        directories.UnionWith(_foreign);
        foreach (var file in _toWrite)
            RelativePath.AddParents(directories, file.Path);
        return
        [
            .. directories.Select(f =>
                (f.Length == 0 ? _disk.Top : _disk.Find(f)) is { Kind: EntryKind.Directory } old
                    ? old
                    : new DiskEntry(f, EntryKind.Directory)
            ),
        ];
    }

    /// <summary>
    /// For each file that exists on disk: null if its content is the same, or the hash of the file on disk.
    /// </summary>
    private string?[] HashDiffering(ImmutableArray<BundleEntry> files)
    {
        var hashes = new string?[files.Length];
        ParallelWork.For(files.Length, i =>
        {
            if (_disk.Find(files[i].Path) is { Kind: EntryKind.File } entry)
                hashes[i] =
                    FileContent.Hash(FullPath(entry.Path), entry.Length) is var hash && hash != files[i].Sha256
                        ? hash
                        : null;
        });
        return hashes;
    }

    private void CompareStaleFiles(ImmutableArray<BundleEntry> files)
    {
        if (_former.Value is not { } former)
            return;
        var generated = files.Select(f => f.Path).ToHashSet(StringComparer.Ordinal);
        DiskEntry[] stale =
        [
            .. former
                .Files.Keys.Where(p => !generated.Contains(p))
                .Select(_disk.Find)
                .Where(e => e.Kind is EntryKind.File or EntryKind.Link),
        ];
        var removed = new bool[stale.Length];
        ParallelWork.For(stale.Length, i =>
            removed[i] =
                _force
                || (
                    stale[i].Kind == EntryKind.File
                    && IsAsWritten(stale[i].Path, FileContent.Hash(FullPath(stale[i].Path), stale[i].Length))
                )
        );
        for (var i = 0; i < stale.Length; i++)
        {
            if (removed[i])
                Drop(stale[i].Path, ChangeKind.Removed);
            else
                Report(stale[i].Path, ChangeKind.Edited);
        }
    }

    private void FindDirectoriesThatStay()
    {
        var ours = new HashSet<string>(StringComparer.Ordinal);
        foreach (var path in _former.Value?.Files.Keys ?? [])
            RelativePath.AddParents(ours, path);
        foreach (var entry in _disk.Entries)
        {
            if (entry.Kind != EntryKind.Directory)
            {
                if (!_dropped.Contains(entry.Path))
                    RelativePath.AddParents(_occupied, entry.Path);
            }
            else if (!ours.Contains(entry.Path))
            {
                _foreign.Add(entry.Path);
                RelativePath.AddParents(_occupied, entry.Path);
            }
        }
    }

    private void CompareFile(BundleEntry file, string? differing)
    {
        if (!IsOpen(RelativePath.Parent(file.Path)))
            return;
        var entry = _dropped.Contains(file.Path) ? default : _disk.Find(file.Path);
        switch (entry.Kind)
        {
            case EntryKind.None:
                Write(file, ChangeKind.Added);
                break;
            case EntryKind.File when differing is null:
                if (!FileContent.HasModeOf(entry.Mode, file.Executable))
                    Write(file, ChangeKind.Changed);
                break;
            case EntryKind.File when _force || IsAsWritten(file.Path, differing):
                Write(file, ChangeKind.Changed);
                break;
            case EntryKind.File:
                Report(file.Path, IsOurs(file.Path) ? ChangeKind.Edited : ChangeKind.InTheWay);
                break;
            case EntryKind.Link when _force:
                Write(file, ChangeKind.Changed);
                break;
            case EntryKind.Directory when !_occupied.Contains(file.Path) && (_force || !_foreign.Contains(file.Path)):
                _foreign.Remove(file.Path);
                Write(file, ChangeKind.Added);
                break;
            default:
                Report(file.Path, ChangeKind.InTheWay);
                break;
        }
    }

    /// <summary>
    /// A file or link in the place of a directory is reported once, not for each file in the directory.
    /// </summary>
    private bool IsOpen(string directory)
    {
        if (_open.TryGetValue(directory, out var known))
            return known;
        var open = IsOpen(RelativePath.Parent(directory));
        if (open && _disk.Find(directory).Kind is EntryKind.File or EntryKind.Link && !_dropped.Contains(directory))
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
        path == Manifest.FileName
            ? _former.Value is not null
            : _former.Value is { } former && former.Files.TryGetValue(path, out var item) && item.Sha256 == hash;

    private bool IsOurs(string path) => path == Manifest.FileName || _former.Value?.Files.ContainsKey(path) == true;

    private void Write(BundleEntry file, ChangeKind kind)
    {
        _toWrite.Add(file);
        if (_disk.Find(file.Path).Kind != EntryKind.None)
            _dropped.Add(file.Path);
        Report(file.Path, kind);
    }

    private void Drop(string path, ChangeKind kind)
    {
        _dropped.Add(path);
        Report(path, kind);
    }

    private void Report(string path, ChangeKind kind)
    {
        if (_reported.Add(path))
            _changes.Add(new BundleChange(path, kind));
    }

    private Manifest? ReadManifest() =>
        _disk.Find(Manifest.FileName) is { Kind: EntryKind.File, Length: > 0 }
            ? Manifest.Parse(File.ReadAllText(FullPath(Manifest.FileName), Encoding.UTF8))
            : null;

    private string FullPath(string path) => Path.Join(_disk.DirectoryPath, path);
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

/// <summary>
/// Checks in one pass whether the directory on disk already contains the bundle, which is the usual case. It doesn't
/// list the directory, which would take longer than reading the files. The manifest is one of these files, so there
/// can't be old ones either.
/// </summary>
internal sealed class UnchangedBundle
{
    private readonly LinkFreeDirectory _directory;
    private readonly Action? _onFile;
    private bool _differs;

    private UnchangedBundle(Bundle bundle, BundleDirectory place, Action? onFile)
    {
        (_directory, _onFile) = (new LinkFreeDirectory(place.DirectoryPath), onFile);
        _differs = DirectoryListing.EntryAt(Path.Join(place.DirectoryPath, Manifest.FileName)).Kind != EntryKind.File;
        Index = bundle.Index(CompareFiles);
        RelativePath.CheckDirectories(Index);
        HasManifest = _directory.Holds([Index.Manifest]);
        IsUnchanged = !_differs && HasManifest;
    }

    public BundleIndex Index { get; }

    /// <summary>Whether the directory has exactly the bundle's files.</summary>
    public bool IsUnchanged { get; }

    /// <summary>Whether the manifest is the same.</summary>
    public bool HasManifest { get; }

    public static UnchangedBundle Compare(Bundle bundle, BundleDirectory place, Action? onFile)
    {
        place.Check();
        return new UnchangedBundle(bundle, place, onFile);
    }

    public BundleChanges Changes(ImmutableArray<BundleChange> changes) => new(changes, Index.Files.Length);

    private void CompareFiles(IReadOnlyList<BundleFile> files)
    {
        foreach (var file in files)
        {
            RelativePath.Check(file.Path);
            _onFile?.Invoke();
        }

        // After the first difference, the detailed comparison finds the others.
        if (!Volatile.Read(ref _differs) && !_directory.Holds(files))
            Volatile.Write(ref _differs, true);
    }
}
