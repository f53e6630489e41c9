using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>
/// Builds each file of a bundle once, and notes which of them the directory on disk may lack. It doesn't list the
/// directory, which would take longer than reading the files.
/// </summary>
internal sealed class BundleSurvey
{
    private const int MaxKeptBytes = 32 << 20;

    /// <param name="onFile">Is called for each file, from several threads.</param>
    public BundleSurvey(Bundle bundle, BundleDirectory place, Action? onFile)
    {
        place.Check();
        (Bundle, Place) = (bundle, place);
        var directory = new LinkFreeDirectory(place.DirectoryPath);
        var (isFree, bytes) = (place.IsFree, 0L);
        Index = bundle.Index(files =>
        {
            foreach (var file in files)
            {
                RelativePath.Check(file.Path);
                onFile?.Invoke();
            }

            foreach (var file in isFree ? files : directory.ListDiffering(files))
                lock (Suspects)
                    Suspects[file.Path] = (bytes += file.Content.Bytes.Length) <= MaxKeptBytes ? file : null;
        });
        RelativePath.CheckDirectories(Index);
        HasManifest = directory.Holds([Index.Manifest]);
    }

    public Bundle Bundle { get; }

    public BundleDirectory Place { get; }

    public BundleIndex Index { get; }

    /// <summary>The files that differ by path, without the manifest. Null for those that don't fit in memory.</summary>
    public Dictionary<string, BundleFile?> Suspects { get; } = [];

    /// <summary>Whether the manifest on disk is the same.</summary>
    public bool HasManifest { get; }
}
