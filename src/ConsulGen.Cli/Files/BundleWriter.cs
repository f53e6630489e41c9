using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Writes a bundle into the directory with its name: it renders, compares, and writes what differs.</summary>
/// <remarks>
/// New files first go into a staging directory, so that a full disk changes nothing. There is no fsync, because Git has
/// the bundle after a power failure.
/// </remarks>
/// <param name="outputDirectory">The parent directory. It is created if it is missing.</param>
/// <param name="onFile">Called for each file that is rendered, from several threads.</param>
internal sealed class BundleWriter(string outputDirectory, GitSession git, Action<BundleFile>? onFile = null)
{
    /// <summary>Returns what <see cref="Write"/> would do without force. It writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    public BundleChanges Compare(Bundle bundle)
    {
        try
        {
            return new BundleComparison(bundle, GetDirectory(bundle.Name), git, force: false, onFile).Changes;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw DescribeFailure("read", bundle, e);
        }
    }

    /// <summary>Makes the directory match the bundle. If the result has foreign files, nothing was written.</summary>
    /// <param name="force">Whether to replace and delete foreign files.</param>
    /// <exception cref="BundleWriteException">The disk or another build is in the way.</exception>
    public BundleChanges Write(Bundle bundle, bool force)
    {
        try
        {
            var directory = GetDirectory(bundle.Name);
            var staging = GetDirectory($".{bundle.Name}.consulgen-new");
            using var buildLock = TakeLock(bundle);
            // A killed build can have left its staging directory.
            DeleteStaging(staging);
            try
            {
                return Directory.Exists(directory)
                    ? Update(bundle, directory, staging, force)
                    : Create(bundle, directory, staging);
            }
            finally
            {
                DeleteStaging(staging);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw DescribeFailure("write", bundle, e);
        }
    }

    private BundleChanges Create(Bundle bundle, string directory, string staging)
    {
        var staged = FileTree.CreateEmpty(staging);
        var paths = bundle.Render(file =>
        {
            onFile?.Invoke(file);
            staged.Write(file);
        });
        Directory.Move(staging, directory);
        return new BundleChanges([.. paths.Select(path => new BundleChange(path, ChangeKind.Added))], paths.Count);
    }

    private BundleChanges Update(Bundle bundle, string directory, string staging, bool force)
    {
        var comparison = new BundleComparison(bundle, directory, git, force, onFile);
        if (comparison.Changes.IsUpToDate || comparison.Changes.ListForeignFiles().Count > 0)
            return comparison.Changes;

        var stagedPaths = StageFiles(comparison, staging);

        // In this order, a killed build leaves no old file beside a new one, and none that the manifest doesn't list.
        // A deployment refuses missing files, and the next build adds them.
        var target = new FileTree(directory);
        ParallelWork.ForEach(comparison.FilesToDelete.Except([Manifest.FileName]).ToList(), target.Delete);
        foreach (var path in comparison.ListObsoleteDirectories())
            target.DeleteIfEmpty(path);
        // If WEB1 becomes web1, a desktop's file can have kept the old directory.
        foreach (var path in comparison.ListRespelledDirectories())
            target.Respell(path, Path.Join(staging, "respelled"));
        if (stagedPaths.Remove(Manifest.FileName, out var manifest))
            File.Move(Path.Join(staging, manifest), Path.Join(directory, Manifest.FileName), overwrite: true);
        ParallelWork.ForEach(stagedPaths.ToList(), file => target.MoveIn(Path.Join(staging, file.Value), file.Key));
        return comparison.Changes;
    }

    /// <summary>Writes the new and changed files, and returns where each is in the staging directory.</summary>
    private static Dictionary<string, string> StageFiles(BundleComparison comparison, string staging)
    {
        // A new path is staged as it is, which proves that the file system accepts it. A replacement gets a number,
        // because creating its directories would take longer than writing it.
        var replaced = comparison.FilesToDelete.ToHashSet();
        var files = comparison.FilesToWrite.ToList();
        var stagedPaths = new Dictionary<string, string>();
        foreach (var (number, file) in files.Index())
            stagedPaths[file.Path] = replaced.Contains(file.Path) ? $"replacement-{number}" : $"new/{file.Path}";
        var staged = FileTree.CreateEmpty(staging);
        ParallelWork.ForEach(files, file => staged.Write(file with { Path = stagedPaths[file.Path] }));
        return stagedPaths;
    }

    /// <summary>Returns the full path of a subdirectory, which needn't exist.</summary>
    private string GetDirectory(string name)
    {
        RelativePath.CheckName(name);
        var path = LocalPath.Join(outputDirectory, name);
        if (DiskEntry.Read(path).Kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{path} is a file or a symbolic link, but the bundle needs a directory there. Move it, or choose "
                    + "another --output."
            );
        return Path.GetFullPath(path);
    }

    private LockFile TakeLock(Bundle bundle)
    {
        Directory.CreateDirectory(outputDirectory);
        return LockFile.TryTake(LocalPath.Join(outputDirectory, $".{bundle.Name}.consulgen-lock"))
            ?? throw new BundleWriteException(
                $"Another build is writing {Describe(bundle)}. Try again when it has finished."
            );
    }

    private static void DeleteStaging(string staging)
    {
        if (Directory.Exists(staging))
            Directory.Delete(staging, recursive: true);
    }

    private string Describe(Bundle bundle) => LocalPath.Join(outputDirectory, bundle.Name);

    private BundleWriteException DescribeFailure(string verb, Bundle bundle, Exception cause) =>
        new($"Can't {verb} {Describe(bundle)}: {cause.Message.TrimEnd('.')}.", cause);
}

/// <summary>An error of the disk that stops a build. The message is for the user, and names the path.</summary>
internal sealed class BundleWriteException(string message, Exception? inner = null) : Exception(message, inner);
