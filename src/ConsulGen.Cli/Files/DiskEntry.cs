namespace ConsulGen.Cli;

/// <summary>
/// A file, directory or symbolic link on disk. Links aren't followed. The default value means that nothing exists.
/// </summary>
/// <param name="Kind">Pipes and devices count as files with length 0, and are never opened.</param>
/// <param name="Length">The length of a file in bytes.</param>
/// <param name="Mode">Of a file. Not used on Windows.</param>
internal readonly record struct DiskEntry(EntryKind Kind, long Length = 0, UnixFileMode Mode = default)
{
    public static DiskEntry Read(string path)
    {
        var info = new FileInfo(path);
        var attributes = info.Attributes;
        return (int)attributes == -1 ? default
            : attributes.HasFlag(FileAttributes.ReparsePoint) ? new(EntryKind.Link)
            : attributes.HasFlag(FileAttributes.Directory) ? new(EntryKind.Directory)
            : new(EntryKind.File, info.Length, OperatingSystem.IsWindows() ? default : info.UnixFileMode);
    }
}

internal enum EntryKind
{
    None,
    File,
    Directory,
    Link,
}
