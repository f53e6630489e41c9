using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// A rendered bundle that waits in a staging directory, with the lock of its own directory. Without
/// <see cref="Commit"/>, nothing of it stays.
/// </summary>
/// <remarks>
/// So neither a full disk nor a failed check changes the bundle. There is no fsync, because Git has the bundle after a
/// power failure.
/// </remarks>
/// <param name="createdDirectories">Those that were created for the lock, each before its parent.</param>
/// <param name="failure">See <see cref="BundleWriteException.Wrap"/>.</param>
internal sealed class StagedBundle(
    string directory,
    string staging,
    LockFile buildLock,
    List<string> createdDirectories,
    string failure
) : IDisposable
{
    /// <summary>Null if the bundle's directory doesn't exist. All files are staged then.</summary>
    private BundleComparison? _comparison;

    private IReadOnlyList<string> _newPaths = [];

    /// <summary>Stages a first bundle, or finds what differs from an existing one.</summary>
    public void Render(Bundle bundle, GitSession git, bool force, Action<BundleFile>? onFile)
    {
        // A killed build can have left its staging directory.
        DeleteStaging();
        if (Directory.Exists(directory))
        {
            _comparison = new BundleComparison(bundle, directory, git, force, onFile);
            return;
        }

        var staged = FileTree.CreateEmpty(staging);
        _newPaths = bundle.Render(file =>
        {
            onFile?.Invoke(file);
            staged.Write(file);
        });
    }

    /// <summary>Makes the directory match the bundle. If the result has foreign files, nothing was written.</summary>
    /// <exception cref="BundleWriteException">The disk is in the way.</exception>
    public BundleChanges Commit() =>
        BundleWriteException.Wrap(failure, () => _comparison is null ? Create() : Update(_comparison));

    public void Dispose()
    {
        try
        {
            DeleteStaging();
        }
        finally
        {
            buildLock.Dispose();
        }

        foreach (var created in createdDirectories.TakeWhile(path => !Directory.EnumerateFileSystemEntries(path).Any()))
            Directory.Delete(created);
    }

    private BundleChanges Create()
    {
        Directory.Move(staging, directory);
        return new([.. _newPaths.Select(path => new BundleChange(path, ChangeKind.Added))], _newPaths.Count);
    }

    private BundleChanges Update(BundleComparison comparison)
    {
        if (comparison.Changes.IsUpToDate || comparison.Changes.ListForeignFiles().Count > 0)
            return comparison.Changes;

        var stagedPaths = StageFiles(comparison);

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
    private Dictionary<string, string> StageFiles(BundleComparison comparison)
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

    private void DeleteStaging()
    {
        if (Directory.Exists(staging))
            Directory.Delete(staging, recursive: true);
    }
}
