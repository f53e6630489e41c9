using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>Reads files below a directory, but never through a symbolic link in it. Thread-safe.</summary>
/// <param name="directory">Doesn't need to exist.</param>
internal sealed class LinkFreeDirectory(string directory)
{
    private const int BufferSize = 4096;

    // With a relative path, each access would need the current directory first.
    private readonly string _directory = Path.GetFullPath(directory);

    /// <summary>Whether all files exist with their content and mode. False if one can't be read.</summary>
    public bool Holds(IReadOnlyList<BundleFile> files) => ListDiffering(files) is [];

    /// <summary>The files that don't exist with their content and mode. All of them after a link or an error.</summary>
    public IReadOnlyList<BundleFile> ListDiffering(IReadOnlyList<BundleFile> files)
    {
        try
        {
            var (previous, differing) = ("", new List<BundleFile>());
            foreach (var file in files)
            {
                if (RelativePath.ParentsExcept(file.Path, previous).Any(IsLink))
                    return files;
                if (!Holds(file))
                    differing.Add(file);
                previous = file.Path;
            }

            return differing;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return files;
        }
    }

    private bool Holds(BundleFile file)
    {
        var path = Path.Join(_directory, file.Path);
        return DiskEntry.Read(path) is { Kind: EntryKind.File } entry
            && FileContent.HasModeOf(entry.Mode, file.Executable)
            && entry.Length == file.Content.Bytes.Length
            // An empty file can be a pipe, where reading would wait.
            && (entry.Length == 0 || HasContent(path, file.Content.Bytes));
    }

    private bool IsLink(string path) =>
        Directory.ResolveLinkTarget(Path.Join(_directory, path), returnFinalTarget: false) is not null;

    /// <param name="expected">As long as the file.</param>
    private static bool HasContent(string path, ReadOnlySpan<byte> expected)
    {
        Span<byte> buffer = stackalloc byte[BufferSize];
        using var file = File.OpenHandle(path);
        for (var offset = 0; offset < expected.Length;)
        {
            var read = RandomAccess.Read(file, buffer, offset);
            if (read == 0 || !expected[offset..].StartsWith(buffer[..read]))
                return false;
            offset += read;
        }

        return true;
    }
}
