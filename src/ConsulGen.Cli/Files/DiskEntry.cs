namespace ConsulGen.Cli;

/// <summary>
/// A file, directory or symbolic link on disk. Links aren't followed. The default value means that nothing exists.
/// </summary>
/// <param name="Kind">Pipes and devices count as files with length 0, and are never opened.</param>
/// <param name="Length">The length of a file in bytes.</param>
/// <param name="Mode">Of a file. Not used on Windows.</param>
internal readonly record struct DiskEntry(EntryKind Kind, long Length = 0, UnixFileMode Mode = default)
{
    /// <summary>What .NET reports for a path that doesn't exist.</summary>
    private const FileAttributes Missing = (FileAttributes)(-1);

    public static DiskEntry Read(string path) => FromInfo(new FileInfo(path));

    public static DiskEntry FromInfo(FileSystemInfo info)
    {
        if (info.Attributes == Missing)
            return default;
        // OneDrive's files are reparse points too. Only symbolic links and junctions have a target.
        if (info.Attributes.HasFlag(FileAttributes.ReparsePoint) && info.LinkTarget is not null)
            return new(EntryKind.Link);
        if (info is not FileInfo file || info.Attributes.HasFlag(FileAttributes.Directory))
            return new(EntryKind.Directory);
        return new(EntryKind.File, file.Length, OperatingSystem.IsWindows() ? default : file.UnixFileMode);
    }
}

/// <summary>What is at a path.</summary>
internal enum EntryKind
{
    None,
    File,
    Directory,
    Link,
}
