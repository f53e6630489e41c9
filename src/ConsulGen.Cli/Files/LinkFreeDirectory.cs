using System.Buffers;
using System.Collections.Concurrent;

namespace ConsulGen.Cli;

/// <summary>
/// Reads files below a directory, but never through a symbolic link. On Linux, one system call opens a file and checks
/// all parts of its path. If that call isn't available, each part is checked separately.
/// </summary>
internal sealed class LinkFreeDirectory : IDisposable
{
    /// <summary>The size of the buffer.</summary>
    private const int Piece = 1 << 16;

    private readonly ConcurrentDictionary<string, bool> _directories = new(StringComparer.Ordinal);
    private readonly string _directory;
    private readonly int? _descriptor;

    /// <param name="directory">Doesn't need to exist.</param>
    /// <param name="inOneCall">False to check each part separately, for tests.</param>
    public LinkFreeDirectory(string directory, bool inOneCall = true)
    {
        // With a relative path, each access would need the current directory first.
        _directory = Path.GetFullPath(directory);
        _descriptor = inOneCall ? LinuxCalls.TryOpen(_directory) : null;
    }

    /// <summary>Whether the file exists with this content and mode. False if it can't be read.</summary>
    public bool Holds(BundleFile file)
    {
        if (_descriptor is { } descriptor)
            return Holds(descriptor, file);
        try
        {
            var path = Path.Join(_directory, file.Path);
            return IsDirectory(RelativePath.Parent(file.Path))
                && DirectoryListing.EntryAt(path) is { Kind: EntryKind.File } entry
                && FileContent.HasModeOf(entry.Mode, file.Executable)
                && entry.Length == file.Content.Bytes.Length
                && FileContent.Holds(path, file.Content.Bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        if (_descriptor is { } descriptor)
            LinuxCalls.Close(descriptor);
    }

    private static bool Holds(int directory, BundleFile file)
    {
        var content = file.Content.Bytes;
        var descriptor = LinuxCalls.OpenBelow(directory, file.Path);
        if (descriptor < 0)
            return false;
        try
        {
            return LinuxCalls.TryGetFile(descriptor, out var mode, out var length)
                && length == content.Length
                && FileContent.HasModeOf(mode, file.Executable)
                && Reads(descriptor, content);
        }
        finally
        {
            LinuxCalls.Close(descriptor);
        }
    }

    private static bool Reads(int descriptor, ReadOnlySpan<byte> content)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(Math.Min(content.Length, Piece));
        try
        {
            while (!content.IsEmpty)
            {
                var actual = buffer.AsSpan(0, Math.Min(content.Length, Piece));
                if (!LinuxCalls.ReadAll(descriptor, actual) || !content.StartsWith(actual))
                    return false;
                content = content[actual.Length..];
            }

            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Checks each directory only once.</summary>
    private bool IsDirectory(string path) =>
        _directories.GetOrAdd(path, p =>
            (p.Length == 0 || IsDirectory(RelativePath.Parent(p)))
            && DirectoryListing.EntryAt(Path.Join(_directory, p)).Kind == EntryKind.Directory
        );
}
