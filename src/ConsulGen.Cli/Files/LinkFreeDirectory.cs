using System.Collections.Concurrent;

namespace ConsulGen.Cli;

/// <summary>Reads files below a directory, but never through a symbolic link. Thread-safe.</summary>
/// <param name="directory">Doesn't need to exist.</param>
internal sealed class LinkFreeDirectory(string directory)
{
    private readonly ConcurrentDictionary<string, bool> _directories = new(StringComparer.Ordinal);

    // With a relative path, each access would need the current directory first.
    private readonly string _directory = Path.GetFullPath(directory);

    /// <summary>Whether the file exists with this content and mode. False if it can't be read.</summary>
    public bool Holds(BundleFile file)
    {
        try
        {
            var path = Path.Join(_directory, file.Path);
            return IsDirectory(RelativePath.Parent(file.Path))
                && DirectoryListing.EntryAt(path) is { Kind: EntryKind.File } entry
                && FileContent.HasModeOf(entry.Mode, file.Executable)
                && entry.Length == file.Content.Bytes.Length
                // An empty file can be a pipe, where reading would wait.
                && (entry.Length == 0 || file.Content.Bytes.SequenceEqual(File.ReadAllBytes(path)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Checks each directory only once.</summary>
    private bool IsDirectory(string path) =>
        _directories.GetOrAdd(path, p =>
            (p.Length == 0 || IsDirectory(RelativePath.Parent(p)))
            && DirectoryListing.EntryAt(Path.Join(_directory, p)).Kind == EntryKind.Directory
        );
}
