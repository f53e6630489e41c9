namespace ConsulGen.Cli;

/// <summary>
/// Builds each file of a bundle once, and notes which of them the directory on disk may lack. It doesn't list the
/// directory, which would take longer than reading the files.
/// </summary>
internal sealed class BundleSurvey
{
    /// <param name="onFile">Is called for each file, from several threads.</param>
    public BundleSurvey(Bundle bundle, BundleDirectory place, Action? onFile)
    {
        place.Check();
        (Bundle, Place) = (bundle, place);
        var directory = new LinkFreeDirectory(place.DirectoryPath);
        var isFree = place.IsFree;
        Index = bundle.Index(files =>
        {
            foreach (var file in files)
            {
                RelativePath.Check(file.Path);
                onFile?.Invoke();
            }

            if (isFree || !directory.Holds(files))
                lock (Suspects)
                    Suspects.UnionWith(files.Select(file => file.Path));
        });
        RelativePath.CheckDirectories(Index);
        HasManifest = directory.Holds([Index.Manifest]);
    }

    public Bundle Bundle { get; }

    public BundleDirectory Place { get; }

    public BundleIndex Index { get; }

    /// <summary>The paths of all files in parts that differ, without the manifest.</summary>
    public HashSet<string> Suspects { get; } = [];

    /// <summary>Whether the manifest on disk is the same.</summary>
    public bool HasManifest { get; }
}
