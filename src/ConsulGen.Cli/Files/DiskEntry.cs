using System.IO.Enumeration;

namespace ConsulGen.Cli;

/// <summary>
/// A file, directory or symbolic link on disk. Links aren't followed. The default value means that nothing exists.
/// </summary>
/// <param name="Kind">Pipes and devices count as files with length 0, and are never opened.</param>
/// <param name="Length">The length of a file in bytes.</param>
internal readonly record struct DiskEntry(EntryKind Kind, long Length = 0)
{
    /// <summary>What .NET reports for a path that doesn't exist.</summary>
    private const FileAttributes Missing = (FileAttributes)(-1);

    public static DiskEntry Read(string path)
    {
        var info = new FileInfo(path);
        if (info.Attributes == Missing)
            return default;
        // OneDrive's files are reparse points too. Only symbolic links and junctions have a target.
        if (info.Attributes.HasFlag(FileAttributes.ReparsePoint) && info.LinkTarget is not null)
            return new(EntryKind.Link);
        if (info.Attributes.HasFlag(FileAttributes.Directory))
            return new(EntryKind.Directory);
        return new(EntryKind.File, info.Length);
    }

    /// <summary>Returns the same as <see cref="Read"/>, but allocates nothing for ordinary entries.</summary>
    public static DiskEntry FromListing(ref FileSystemEntry entry)
    {
        if (entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
            return Read(entry.ToFullPath());
        return entry.IsDirectory ? new(EntryKind.Directory) : new(EntryKind.File, entry.Length);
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
