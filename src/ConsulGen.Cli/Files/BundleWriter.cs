namespace ConsulGen.Cli;

/// <summary>
/// Writes a bundle in one step. Even if a build is killed, either the old bundle or the new one is complete. Files that
/// no build wrote, or that someone edited, are kept. It doesn't use fsync, because Git has the bundle after a power
/// failure. Each change replaces the directory, so it can't be a mount point, and open shells must enter it again.
/// </summary>
/// <param name="outputDirectory">The parent directory. It is created if it is missing.</param>
/// <param name="onFile">Called for each file that is built, from several threads.</param>
public sealed class BundleWriter(string outputDirectory, Action? onFile = null)
{
    /// <summary>What <see cref="Write"/> without force would report. Writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    public BundleChanges Compare(Bundle bundle) =>
        RunInBundleDirectory(
            bundle,
            directory => $"Can't read {directory}",
            place =>
            {
                var survey = UnchangedBundle.Compare(bundle, place, onFile);
                return survey.IsUnchanged
                    ? survey.Changes([])
                    : survey.Changes(Compare(place, survey.Index, force: false).Changes);
            }
        );

    /// <summary>What <see cref="Write"/> would report, and the files that it would write. Writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    public (BundleChanges Changes, List<BundleFile> ToWrite) Preview(Bundle bundle, bool force)
    {
        var toWrite = new List<BundleFile>();
        var changes = RunInBundleDirectory(
            bundle,
            directory => $"Can't read {directory}",
            place =>
            {
                var survey = UnchangedBundle.Compare(bundle, place, onFile);
                if (survey.IsUnchanged)
                    return survey.Changes([]);
                var comparison = Compare(place, survey.Index, force);
                foreach (var part in comparison.ToWrite.GroupBy(file => file.Part, file => file.Path))
                    toWrite.AddRange(
                        part.Key == BundleIndex.PartOfManifest
                            ? [survey.Index.Manifest]
                            : bundle.Part(part.Key).IntersectBy(part, file => file.Path)
                    );
                return survey.Changes(comparison.Changes);
            }
        );
        return (changes, toWrite);
    }

    /// <param name="bundle">The whole bundle.</param>
    /// <param name="force">Replaces edited files, and other files and links in their place, but never a directory with
    /// other files.</param>
    /// <exception cref="BundleWriteException">Nothing was written.</exception>
    public BundleChanges Write(Bundle bundle, bool force) =>
        RunInBundleDirectory(
            bundle,
            directory => $"Can't write {directory}, which is unchanged",
            place =>
            {
                var survey = place.IsFree ? null : UnchangedBundle.Compare(bundle, place, onFile);
                if (survey is not null && FindUnchanged(place, survey, force) is { } changes)
                    return changes;
                Directory.CreateDirectory(outputDirectory);
                using var buildLock =
                    LockFile.TryTake(place.Lock)
                    ?? throw new BundleWriteException(
                        $"Another build is writing {place.DirectoryPath}. Try again when it has finished."
                    );
                place.Recover();
                try
                {
                    if (place.IsFree)
                        return WriteNew(place, bundle);
                    // Another build may have created it in the meantime.
                    var index = (survey ?? UnchangedBundle.Compare(bundle, place, onFile)).Index;
                    var comparison = Compare(place, index, force);
                    if (comparison.HasWork)
                    {
                        var staging = new StagingDirectory(place.Staging, place.DirectoryPath, bundle);
                        staging.WriteNextBundle(comparison, index);
                        place.Swap();
                    }

                    return new BundleChanges(comparison.Changes, index.Files.Length);
                }
                finally
                {
                    place.TryRemoveLeftovers();
                }
            }
        );

    private BundleChanges WriteNew(BundleDirectory place, Bundle bundle)
    {
        var index = new StagingDirectory(place.Staging, place.DirectoryPath, bundle).WriteFirstBundle(onFile);
        place.Swap();
        return new BundleChanges(
            [.. index.Files.Select(f => new BundleChange(f.Path, ChangeKind.Added))],
            index.Files.Length
        );
    }

    /// <summary>
    /// Null if something must be written. Needs no lock, because it only reads. The directory may be read-only.
    /// </summary>
    private static BundleChanges? FindUnchanged(BundleDirectory place, UnchangedBundle survey, bool force)
    {
        try
        {
            if (place.HasLeftovers)
                return null;
            if (survey.IsUnchanged)
                return survey.Changes([]);
            // Another manifest always means that something changed.
            return survey.HasManifest && Compare(place, survey.Index, force) is { HasWork: false } same
                ? survey.Changes(same.Changes)
                : null;
        }
        catch (IOException)
        {
            return null; // another build may just now exchange the folders; with the lock, what fails is reported
        }
    }

    private static BundleComparison Compare(BundleDirectory place, BundleIndex index, bool force)
    {
        place.Check();
        return new BundleComparison(DirectoryListing.Read(place.DirectoryPath), index, force);
    }

    private BundleChanges RunInBundleDirectory(
        Bundle bundle,
        Func<string, string> failureOf,
        Func<BundleDirectory, BundleChanges> action
    )
    {
        RelativePath.CheckName(bundle.Name);
        var place = new BundleDirectory(outputDirectory, bundle.Name);
        try
        {
            return action(place);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BundleWriteException($"{failureOf(place.DirectoryPath)}: {e.Message.TrimEnd('.')}.", e);
        }
    }
}

/// <summary>The disk stops a build. The bundle is unchanged. The message is for the user and names the path.</summary>
public sealed class BundleWriteException(string message, Exception? inner = null) : Exception(message, inner);
