using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The files that a build writes into <c>DIR/&lt;name&gt;/</c>. Each part, such as the files of one host, is created
/// again whenever it is requested, so that a large bundle needs little memory. There is a bundle only if the inventory
/// has no errors.
/// </summary>
/// <param name="parts">The number of parts.</param>
/// <param name="make">Creates the files of a part. It returns the same files each time, and several threads can call
/// it. All parts together are in ordinal order of paths.</param>
public sealed class Bundle(string name, int parts, Func<int, IReadOnlyList<BundleFile>> make)
{
    public string Name { get; } = name;

    public int Parts { get; } = parts;

    public IReadOnlyList<BundleFile> Part(int number) => make(number);

    /// <param name="look">Gets the files of each part, on several threads. The manifest is in no part.</param>
    public BundleIndex Index(Action<IReadOnlyList<BundleFile>>? look = null) => BundleIndex.Create(this, look);
}

/// <summary>
/// A file of a bundle. <see cref="Path"/> is relative to the bundle and uses <c>/</c>. Lines end with a line feed.
/// </summary>
public sealed record BundleFile(string Path, Content Content, bool Executable = false)
{
    public BundleFile(string path, string text, bool executable = false)
        : this(path, new Content(text), executable) { }

    public string Text => Content.Text;
}

/// <summary>The paths and hashes of a bundle's files.</summary>
/// <param name="Files">In ordinal order of paths, including the manifest.</param>
public sealed record BundleIndex(ImmutableArray<BundleEntry> Files, BundleFile Manifest)
{
    /// <summary>The part number of the manifest, which belongs to none.</summary>
    public const int PartOfManifest = -1;

    /// <summary>A small bundle is worth a second thread too, because its shared files take half its time.</summary>
    private const int MaxPortions = 128;

    private static readonly Comparer<BundleEntry> ByPath = Comparer<BundleEntry>.Create(
        (a, b) => string.CompareOrdinal(a.Path, b.Path)
    );

    public static BundleIndex Create(Bundle bundle, Action<IReadOnlyList<BundleFile>>? look)
    {
        var partEntries = new BundleEntry[bundle.Parts][];
        ParallelWork.For(partEntries.Length, AddPart, portion: 1 + (partEntries.Length / MaxPortions));

        var files = ImmutableArray.CreateBuilder<BundleEntry>(partEntries.Sum(m => m.Length) + 1);
        foreach (var part in partEntries)
            files.AddRange(part);
        CheckOrder(files);
        var manifest = new BundleFile(Bundles.Manifest.FileName, Bundles.Manifest.Write(files));
        var at = 0;
        while (at < files.Count && string.CompareOrdinal(files[at].Path, manifest.Path) < 0)
            at++;
        files.Insert(at, new BundleEntry(manifest.Path, manifest.Content.Hash, manifest.Executable, PartOfManifest));
        return new BundleIndex(files.MoveToImmutable(), manifest);

        void AddPart(int part)
        {
            var files = bundle.Part(part);
            look?.Invoke(files);
            partEntries[part] = [.. files.Select(f => new BundleEntry(f.Path, f.Content.Hash, f.Executable, part))];
        }
    }

    /// <summary>The position of a path in <see cref="Files"/>. Negative if the bundle doesn't have it.</summary>
    public int IndexOf(string path) => Files.BinarySearch(new BundleEntry(path, "", false, 0), ByPath);

    private static void CheckOrder(ImmutableArray<BundleEntry>.Builder files)
    {
        for (var i = 1; i < files.Count; i++)
            if (string.CompareOrdinal(files[i - 1].Path, files[i].Path) >= 0)
                throw new InvalidOperationException($"{files[i].Path} is duplicated or out of order");
    }
}

/// <param name="Sha256">In lower-case hex.</param>
/// <param name="Executable">Whether the mode is 0755 instead of 0644.</param>
/// <param name="Part">The number of the bundle's part that contains it.</param>
public readonly record struct BundleEntry(string Path, string Sha256, bool Executable, int Part);
