using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Writes new files next to the bundle, so that a full disk changes nothing, and then moves them in.</summary>
internal sealed class StagingDirectory(BundleDirectory place, Bundle bundle)
{
    private const UnixFileMode NewDirectory = (UnixFileMode)0b111_101_101;

    // With a relative path, each access would need the current directory first.
    private readonly string _directory = Path.GetFullPath(place.Staging);
    private readonly string _target = Path.GetFullPath(place.DirectoryPath);
    private bool _umaskIsHarmless;

    /// <summary>Writes a new bundle in one pass, if there is no old one.</summary>
    /// <param name="onFile">Is called for each file.</param>
    public BundleIndex WriteFirstBundle(Action? onFile)
    {
        CreateRoot();
        var index = bundle.Index(files => Write(files, onFile));
        Write([index.Manifest]);
        Directory.Move(_directory, _target);
        return index;
    }

    /// <summary>
    /// Deletes the old files, then replaces the manifest, and then adds the new files. So each of our files matches the
    /// manifest at every moment. A deployment refuses missing files, and the next build adds them.
    /// </summary>
    public void WriteChanges(BundleComparison comparison)
    {
        CreateRoot();
        // A replacement waits in the root, because creating its directories would take longer than writing it.
        var replacements = new ConcurrentBag<(string Staged, string Path)>();
        var count = 0;
        ParallelWork.ForEach(comparison.ListPartsToWrite(), part => Write(part().Select(Place)));
        ParallelWork.ForEach(comparison.ListFilesToDelete(), path => File.Delete(Path.Join(_target, path)));
        foreach (var path in comparison.ListDirectoriesToDelete())
            Directory.Delete(Path.Join(_target, path));
        var manifest = Path.Join(_directory, Manifest.FileName);
        if (File.Exists(manifest))
            File.Move(manifest, Path.Join(_target, Manifest.FileName), overwrite: true);
        ParallelWork.ForEach(replacements.ToArray(), file =>
            File.Move(Path.Join(_directory, file.Staged), Path.Join(_target, file.Path))
        );
        MoveEntries(_directory, _target);

        BundleFile Place(BundleFile file)
        {
            if (!comparison.Replaces(file.Path))
                return file;
            var staged = FormattableString.Invariant($".replacement-{Interlocked.Increment(ref count)}");
            replacements.Add((staged, file.Path));
            return file with { Path = staged };
        }
    }

    private static void MoveEntries(string from, string to) =>
        ParallelWork.ForEach(new DirectoryInfo(from).GetFileSystemInfos(), entry =>
        {
            var target = Path.Join(to, entry.Name);
            if (entry is FileInfo)
                File.Move(entry.FullName, target);
            else if (DiskEntry.Read(target).Kind == EntryKind.Directory)
                MoveEntries(entry.FullName, target);
            else
                Directory.Move(entry.FullName, target);
        });

    /// <summary>Several threads can call it, and create the same directory.</summary>
    private void Write(IEnumerable<BundleFile> files, Action? onFile = null)
    {
        var previous = "";
        foreach (var file in files)
        {
            RelativePath.Check(file.Path);
            foreach (var parent in RelativePath.ParentsExcept(file.Path, previous))
                MakeDirectory(Path.Join(_directory, parent));
            FileContent.Create(Path.Join(_directory, file.Path), file.Content.Bytes, file.Executable, _umaskIsHarmless);
            onFile?.Invoke();
            previous = file.Path;
        }
    }

    /// <summary>
    /// Checks whether new directories get the right mode. If they do, the others need one system call instead of three.
    /// </summary>
    private void CreateRoot()
    {
        _umaskIsHarmless =
            !OperatingSystem.IsWindows()
            && (Directory.CreateDirectory(_directory, NewDirectory).UnixFileMode & ~UnixFileMode.SetGroup)
                == NewDirectory;
        MakeDirectory(_directory);
    }

    private void MakeDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
            return;
        }

        Directory.CreateDirectory(path, NewDirectory);
        // Directories inherit the setgid bit, which a plain 0755 would remove.
        if (!_umaskIsHarmless)
            File.SetUnixFileMode(path, NewDirectory | (File.GetUnixFileMode(path) & UnixFileMode.SetGroup));
    }
}
