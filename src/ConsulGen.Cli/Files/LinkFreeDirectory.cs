namespace ConsulGen.Cli;

/// <summary>Reads files below a directory, but never through a symbolic link in it. Thread-safe.</summary>
/// <param name="directory">Doesn't need to exist.</param>
internal sealed class LinkFreeDirectory(string directory)
{
    // With a relative path, each access would need the current directory first.
    private readonly string _directory = Path.GetFullPath(directory);

    /// <summary>Whether all files exist with their content and mode. False if one can't be read.</summary>
    public bool Holds(IReadOnlyList<BundleFile> files)
    {
        try
        {
            var previous = "";
            foreach (var file in files)
            {
                if (!RelativePath.ParentsExcept(file.Path, previous).All(IsDirectory) || !Holds(file))
                    return false;
                previous = file.Path;
            }

            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private bool Holds(BundleFile file)
    {
        var path = Path.Join(_directory, file.Path);
        return DirectoryListing.EntryAt(path) is { Kind: EntryKind.File } entry
            && FileContent.HasModeOf(entry.Mode, file.Executable)
            && entry.Length == file.Content.Bytes.Length
            // An empty file can be a pipe, where reading would wait.
            && (entry.Length == 0 || file.Content.Bytes.SequenceEqual(File.ReadAllBytes(path)));
    }

    private bool IsDirectory(string path) =>
        DirectoryListing.EntryAt(Path.Join(_directory, path)).Kind == EntryKind.Directory;
}
