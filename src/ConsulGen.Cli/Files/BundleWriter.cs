using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>
/// Writes the files of a bundle that have changed. Files that no build wrote, or that someone edited, are kept. A build
/// that is killed can leave files missing, but never an old file beside a new one: see <see cref="StagingDirectory"/>.
/// It doesn't use fsync, because Git has the bundle after a power failure.
/// </summary>
/// <param name="outputDirectory">The parent directory. It is created if it is missing.</param>
/// <param name="onFile">Called for each file that is built, from several threads.</param>
public sealed class BundleWriter(string outputDirectory, Action? onFile = null)
{
    /// <summary>What <see cref="Write(Bundle, bool)"/> without force would report. Writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    public BundleChanges Compare(Bundle bundle) => Preview(bundle, force: false).Changes;

    /// <summary>What <see cref="Write(Bundle, bool)"/> would do. Writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    internal BundleComparison Preview(Bundle bundle, bool force) =>
        RunInBundleDirectory(bundle, "read", place => new BundleComparison(new(bundle, place, onFile), force));

    /// <param name="bundle">The whole bundle.</param>
    /// <param name="force">Replaces edited files, and other files and links in their place, but never a directory with
    /// other files.</param>
    /// <exception cref="BundleWriteException">The disk or another build is in the way.</exception>
    public BundleChanges Write(Bundle bundle, bool force) =>
        RunInBundleDirectory(bundle, "write", place =>
        {
            var survey = place.IsFree ? null : new BundleSurvey(bundle, place, onFile);
            // This needs no lock, so the directory may be read-only. Another manifest always means work.
            if (survey is { HasManifest: true } && !place.HasLeftovers && TryCompare(survey, force) is { } same)
                return same.Changes;
            return Write(bundle, place, survey, force);
        });

    /// <summary>Writes a bundle without building and reading all its files again.</summary>
    /// <exception cref="BundleWriteException">The disk or another build is in the way.</exception>
    internal BundleChanges Write(BundleSurvey survey) =>
        RunInBundleDirectory(survey.Bundle, "write", place => Write(survey.Bundle, place, survey, force: false));

    private BundleChanges Write(Bundle bundle, BundleDirectory place, BundleSurvey? survey, bool force)
    {
        Directory.CreateDirectory(outputDirectory);
        using var buildLock =
            LockFile.TryTake(place.Lock)
            ?? throw new BundleWriteException(
                $"Another build is writing {place.DirectoryPath}. Try again when it has finished."
            );
        place.Recover();
        try
        {
            var staging = new StagingDirectory(place, bundle);
            if (place.IsFree)
            {
                var files = staging.WriteFirstBundle(onFile).Files;
                return new([.. files.Select(f => new BundleChange(f.Path, ChangeKind.Added))], files.Length);
            }

            // Another build may have created it in the meantime.
            var comparison = new BundleComparison(survey ?? new(bundle, place, onFile), force);
            if (comparison.HasWork)
                staging.WriteChanges(comparison);
            return comparison.Changes;
        }
        finally
        {
            place.TryRemoveStaging();
        }
    }

    /// <summary>Null if something must be written.</summary>
    private static BundleComparison? TryCompare(BundleSurvey survey, bool force)
    {
        try
        {
            return new BundleComparison(survey, force) is { HasWork: false } same ? same : null;
        }
        catch (IOException)
        {
            return null; // Another build may be deleting files. With the lock, a failure is reported.
        }
    }

    private T RunInBundleDirectory<T>(Bundle bundle, string verb, Func<BundleDirectory, T> action)
    {
        RelativePath.CheckName(bundle.Name);
        var place = new BundleDirectory(outputDirectory, bundle.Name);
        try
        {
            return action(place);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BundleWriteException($"Can't {verb} {place.DirectoryPath}: {e.Message.TrimEnd('.')}.", e);
        }
    }
}

/// <summary>The disk stops a build. The message is for the user and names the path.</summary>
public sealed class BundleWriteException(string message, Exception? inner = null) : Exception(message, inner);
