using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The files that a build writes into <c>DIR/&lt;name&gt;/</c>. Each part, such as the files of one host, is created
/// again whenever it is requested, so that a large bundle needs little memory. There is a bundle only if the inventory
/// has no errors.
/// </summary>
/// <param name="parts">The number of parts.</param>
/// <param name="render">Creates the files of a part. It returns the same files each time, and several threads can
/// call it.</param>
public sealed class Bundle(string name, int parts, Func<int, IReadOnlyList<BundleFile>> render)
{
    /// <summary>Threads take the parts in at most this many batches. So even a small bundle uses two.</summary>
    private const int MaxBatches = 128;

    public string Name { get; } = name;

    public int Parts { get; } = parts;

    /// <summary>Says in the manifest which inventory and which cluster the bundle belongs to.</summary>
    public ManifestHeader Header { get; init; } = new();

    /// <summary>Whether the manifest has the hash of each file, which the engine requires.</summary>
    public bool HasHashes { get; init; }

    /// <summary>Creates the files of a part, counted from 0. The manifest is in no part.</summary>
    public IReadOnlyList<BundleFile> Part(int number) => render(number);

    /// <summary>Creates each file once, and the manifest last.</summary>
    /// <param name="onFile">Gets each file, on several threads.</param>
    /// <returns>The paths of all files, in ordinal order.</returns>
    /// <exception cref="InvalidOperationException">A bug in ConsulGen: a path is invalid or not unique.</exception>
    public IReadOnlyList<string> Render(Action<BundleFile> onFile)
    {
        List<string> paths = [Manifest.FileName];
        var hashes = new ConcurrentDictionary<string, string>();
        ParallelWork.For(Parts, RenderPart, portion: 1 + (Parts / MaxBatches));
        paths.Sort(StringComparer.Ordinal);
        CheckUnique(paths);
        var manifest = new Manifest(paths, hashes) { Header = Header };
        onFile(new BundleFile(Manifest.FileName, manifest.Write()));
        return paths;

        void RenderPart(int number)
        {
            foreach (var file in Part(number))
            {
                if (!Manifest.IsValidPath(file.Path))
                    throw new InvalidOperationException($"the bundle's path \"{file.Path}\" may lead out of it");
                onFile(file);
                if (HasHashes)
                    hashes[file.Path] = file.Content.Hash;
                lock (paths)
                    paths.Add(file.Path);
            }
        }
    }

    /// <summary>Checks that no file has the path of another file, or of a directory.</summary>
    private static void CheckUnique(List<string> sortedPaths)
    {
        foreach (var (index, path) in sortedPaths.Index())
        {
            foreach (var other in CollectionsMarshal.AsSpan(sortedPaths)[(index + 1)..])
            {
                if (!other.StartsWith(path, StringComparison.Ordinal))
                    break;
                if (other == path || other[path.Length] == '/')
                    throw new InvalidOperationException($"the bundle has \"{path}\" twice");
            }
        }
    }
}

/// <summary>
/// A file of a bundle. <see cref="Path"/> is relative to the bundle and uses <c>/</c>. Lines end with a line feed.
/// </summary>
public sealed record BundleFile(string Path, Content Content, bool Executable = false)
{
    public BundleFile(string path, string text, bool executable = false)
        : this(path, new Content(text), executable) { }

    public string Text => Content.Text;

    /// <summary>The mode of a host's file, as four octal digits. Null for other files, and for secrets.</summary>
    public string? HostMode { get; init; }
}
