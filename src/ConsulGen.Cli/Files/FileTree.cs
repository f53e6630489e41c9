using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>
/// Changes files below a directory, by their relative paths. It creates missing directories, whose modes don't depend
/// on the umask, and adds nothing through a symbolic link. Thread-safe.
/// </summary>
/// <param name="root">A full path, whose parent exists.</param>
internal sealed class FileTree(string root)
{
    private const UnixFileMode DirectoryMode = (UnixFileMode)0b111_101_101;

    /// <summary>The directories that exist, by their relative paths.</summary>
    private readonly ConcurrentDictionary<string, bool> _directories = [];

    /// <summary>Creates a file.</summary>
    /// <exception cref="IOException">Something has its path already.</exception>
    public void Write(BundleFile file)
    {
        CreateDirectory(RelativePath.Parent(file.Path));
        FileContent.Create(Path.Join(root, file.Path), file.Content.Bytes, file.Executable);
    }

    /// <summary>Moves a file from elsewhere to a relative path.</summary>
    /// <exception cref="IOException">Something has that path already.</exception>
    public void MoveIn(string source, string path)
    {
        CreateDirectory(RelativePath.Parent(path));
        File.Move(source, Path.Join(root, path));
    }

    /// <summary>Deletes a file, or a link without its target.</summary>
    public void Delete(string path) => File.Delete(Path.Join(root, path));

    public void DeleteIfEmpty(string directory)
    {
        var path = Path.Join(root, directory);
        if (Directory.EnumerateFileSystemEntries(path).Any())
            return;
        Directory.Delete(path);
        _directories.TryRemove(directory, out _);
    }

    /// <summary>Renames a directory to this spelling, if the disk ignores case and has it in another one.</summary>
    /// <param name="detour">A free path on the disk. Some file systems skip a rename that changes only case.</param>
    public void Respell(string directory, string detour)
    {
        var path = Path.Join(root, directory);
        if (new DiskSpelling().FindOtherName(path) is null)
            return;
        Directory.Move(path, detour);
        Directory.Move(detour, path);
    }

    private void CreateDirectory(string directory)
    {
        if (_directories.ContainsKey(directory))
            return;
        if (directory.Length > 0)
            CreateDirectory(RelativePath.Parent(directory));
        var path = LocalPath.Join(root, directory);
        var kind = DiskEntry.Read(path).Kind;
        if (kind is EntryKind.File or EntryKind.Link)
            throw new IOException($"{path} is not a directory.");
        if (kind == EntryKind.None)
            SetMode(Directory.CreateDirectory(path));
        _directories[directory] = true;
    }

    private static void SetMode(DirectoryInfo directory)
    {
        if (OperatingSystem.IsWindows())
            return;
        // Directories inherit the setgid bit, which a plain 0755 would remove.
        var mode = DirectoryMode | (directory.UnixFileMode & UnixFileMode.SetGroup);
        if (directory.UnixFileMode != mode)
            directory.UnixFileMode = mode;
    }
}
