namespace ConsulGen.Cli;

/// <summary>
/// A file, directory or symbolic link on disk. Links aren't followed. The default value means that nothing exists.
/// </summary>
/// <param name="Path">Relative to the listed directory, with <c>/</c>.</param>
/// <param name="Kind">Pipes and devices count as files with length 0, and are never opened.</param>
/// <param name="Length">The length of a file in bytes.</param>
/// <param name="Mode">Not used on Windows.</param>
internal readonly record struct DiskEntry(string Path, EntryKind Kind, long Length = 0, UnixFileMode Mode = default);

internal enum EntryKind
{
    None,
    File,
    Directory,
    Link,
}

/// <summary>
/// Everything below a directory. Symbolic links aren't followed. A missing directory counts as empty.
/// </summary>
internal sealed class DirectoryListing
{
    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly Dictionary<string, DiskEntry> _entries = new(StringComparer.Ordinal);

    // With a relative path, each access would need the current directory first.
    private DirectoryListing(string directory) => DirectoryPath = Path.GetFullPath(directory);

    public string DirectoryPath { get; }

    public IReadOnlyCollection<DiskEntry> Entries => _entries.Values;

    /// <summary>Directories by depth, from the top, so that parents are created first.</summary>
    public List<List<DiskEntry>> DirectoryLevels { get; } = [];

    public static DirectoryListing Read(string directory)
    {
        var listing = new DirectoryListing(directory);
        var top = EntryAt(directory);
        if (top.Kind != EntryKind.Directory)
            return listing;
        for (List<DiskEntry> level = [top with { Path = "" }]; level.Count > 0; level = listing.Read(level))
            listing.DirectoryLevels.Add(level);
        return listing;
    }

    public static DiskEntry EntryAt(string path)
    {
        var info = new FileInfo(path);
        return (int)info.Attributes == -1 ? default : EntryOf("", info);
    }

    public DiskEntry Find(string path) => _entries.GetValueOrDefault(path);

    /// <summary>The directory itself, with the path <c>""</c>.</summary>
    public DiskEntry Top => DirectoryLevels is [[var top], ..] ? top : default;

    private List<DiskEntry> Read(List<DiskEntry> directories)
    {
        var children = new DiskEntry[directories.Count][];
        ParallelWork.For(directories.Count, i => children[i] = Children(directories[i].Path));
        var next = new List<DiskEntry>();
        foreach (var entry in children.SelectMany(c => c))
        {
            _entries.Add(entry.Path, entry);
            if (entry.Kind == EntryKind.Directory)
                next.Add(entry);
        }

        return next;
    }

    private DiskEntry[] Children(string directory)
    {
        var prefix = directory.Length == 0 ? "" : directory + "/";
        return
        [
            .. new DirectoryInfo(Path.Join(DirectoryPath, directory))
                .EnumerateFileSystemInfos("*", Everything)
                .Select(info => EntryOf(prefix, info)),
        ];
    }

    private static DiskEntry EntryOf(string prefix, FileSystemInfo info)
    {
        var path = prefix + info.Name;
        var attributes = info.Attributes;
        if (attributes.HasFlag(FileAttributes.ReparsePoint))
            return new DiskEntry(path, EntryKind.Link);
        var mode = OperatingSystem.IsWindows() ? default : info.UnixFileMode;
        return attributes.HasFlag(FileAttributes.Directory)
            ? new DiskEntry(path, EntryKind.Directory, Mode: mode)
            : new DiskEntry(path, EntryKind.File, ((FileInfo)info).Length, mode);
    }
}
