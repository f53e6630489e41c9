using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The directory of secrets, locked for one run. It changes all files or none: new files wait in a subdirectory, and a
/// rename commits them. If a run is killed after that, the next one moves the rest into place.
/// </summary>
/// <remarks>
/// Git ignores each plain secret at all times: a <c>.gitignore</c> is the first file to arrive, and the last to leave.
/// </remarks>
internal sealed class SecretsDirectory : IDisposable
{
    public const string Lock = ".lock";
    public const string IgnoreFile = ".gitignore";

    private const string Staging = ".new";
    private const string Committed = ".committed";
    private const string Deletions = ".delete";
    private const string IgnoreWaiting = "# These files wait for a run of consulgen to move them.\n*\n";
    private const int ManyFiles = 200;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode GroupAndOthers = (UnixFileMode)0b000_111_111;

    private readonly string _path;
    private readonly LockFile _lock;
    private bool _isNewAndEmpty;

    /// <summary>Opens or creates the directory, locks it, and finishes the work of a killed run.</summary>
    /// <param name="isEncrypted">Other users may open the directory, as they can after a checkout.</param>
    /// <exception cref="SecretsException">Secrets are not safe there, or another run is using it.</exception>
    public SecretsDirectory(string path, bool isEncrypted)
    {
        _path = Path.GetFullPath(path);
        if (File.Exists(_path))
            throw new SecretsException($"{path} is a file, not a directory.");
        if (FindEnclosingBundle(_path) is { } bundle)
            throw new SecretsException($"{path} is in the bundle {bundle}, which must not contain secrets.");
        _isNewAndEmpty = !Directory.Exists(_path);
        if (!isEncrypted && OperatingSystem.IsWindows())
            PrivateDirectory.CreateOrRestrict(path);
        CreateDirectory(_path);
        if (!isEncrypted && !OperatingSystem.IsWindows() && (File.GetUnixFileMode(_path) & GroupAndOthers) != 0)
            throw new SecretsException(
                $"Other users can open {path}. Add --vault-password-file, or run: {Shell.Line("chmod", "700", path)}"
            );

        _lock =
            LockFile.TryTake(PathOf(Lock))
            ?? throw new SecretsException($"Another run of consulgen is using {path}. Try again when it has finished.");
        DeleteStaged();
        WasInterrupted = Directory.Exists(PathOf(Committed));
        if (WasInterrupted)
            MoveIntoPlace();
    }

    /// <summary>Whether this run has finished the work of a killed one.</summary>
    public bool WasInterrupted { get; }

    /// <summary>False if all files can be created again, so that none must survive a power failure.</summary>
    public bool FlushesFiles { get; init; } = true;

    /// <summary>The directory of an inventory's secrets if no option names it, from the current directory.</summary>
    public static string FindDefault(Topology topology) =>
        UserPath.Resolve(topology.Deploy.Secrets) ?? $"secrets/{topology.Name}";

    /// <summary>Whether a directory with these entries is empty, or has only what a killed run has left.</summary>
    public static bool IsUnfinished(List<string> names) =>
        names.Contains(Committed) || names.TrueForAll(name => name is Lock or Staging);

    /// <summary>Whether the file is below a directory of secrets, also through a link.</summary>
    public static bool Contains(string file)
    {
        string[] others = [SecretFiles.Ca, SecretFiles.GossipKey, SecretFiles.ManagementToken, SecretFiles.StateKey];
        for (var parent = Directory.GetParent(LinkPolicy.NameOf(file)); parent is not null; parent = parent.Parent)
        {
            var directory = parent.FullName;
            if (Has(SecretFiles.Index) && Array.Exists(others, Has))
                return true;

            bool Has(string name) => File.Exists(Path.Join(directory, name));
        }

        return false;
    }

    /// <param name="files">Relative paths with their content. Null deletes a file.</param>
    public void Commit(IReadOnlyList<(string Path, Content? Content)> files)
    {
        if (files.Count == 0)
            return;
        RefuseLinkedParents(files.Select(file => file.Path));
        RefuseOtherSpellings(files);
        var others = files.Where(file => file.Path != IgnoreFile).ToList();
        try
        {
            // The team's own patterns can miss the waiting files, so these have a .gitignore in any case.
            Stage(IgnoreFile, files.FirstOrDefault(f => f.Path == IgnoreFile).Content ?? new Content(IgnoreWaiting));
            Stage(Deletions, new Content(string.Join('\n', others.Where(f => f.Content is null).Select(f => f.Path))));
            var written = others.FindAll(file => file.Content is not null);
            ParallelWork.ForEach(written, file => Stage(file.Path, file.Content!));
            Sync(Directory.GetFileSystemEntries(PathOf(Staging), "*", SearchOption.AllDirectories), PathOf(Staging));
            Directory.Move(PathOf(Staging), PathOf(Committed));
            Sync([_path], Path.GetDirectoryName(_path)!);
        }
        finally
        {
            DeleteStaged();
        }

        MoveIntoPlace();
        if (files.Contains((IgnoreFile, null)))
            File.Delete(PathOf(IgnoreFile));
    }

    public void Dispose()
    {
        _lock.Dispose();
        try
        {
            if (_isNewAndEmpty)
                Directory.Delete(_path);
        }
        catch (IOException)
        {
            // Another run has put its lock or its secrets there.
        }
    }

    private void Stage(string path, Content content)
    {
        RelativePath.Check(path);
        var target = PathOf($"{Staging}/{path}");
        CreateDirectory(Path.GetDirectoryName(target)!);
        using var file = new FileStream(target, NewFile());
        file.Write(content.Bytes);
        // On Linux, Sync writes all staged files to the disk afterwards.
        file.Flush(flushToDisk: FlushesFiles && !OperatingSystem.IsLinux());
    }

    /// <summary>Writes files and directories to the disk. For many, one sync of the file system is faster.</summary>
    private void Sync(string[] paths, string parent)
    {
        if (!FlushesFiles || (paths.Length > ManyFiles && NativeMethods.TrySync(parent, wholeFileSystem: true)))
            return;
        foreach (var path in paths.Append(parent))
            NativeMethods.TrySync(path, wholeFileSystem: false);
    }

    private void MoveIntoPlace()
    {
        _isNewAndEmpty = false;
        var committed = PathOf(Committed);
        var deletions = LocalPath.Join(committed, Deletions);
        var deleted = File.Exists(deletions) ? File.ReadAllLines(deletions) : [];
        var written = Directory
            .GetFiles(committed, "*", SearchOption.AllDirectories)
            .Where(file => LocalPath.WithSlashes(file) != deletions)
            .Select(file => LocalPath.GetRelativePath(committed, file))
            .ToList();
        RefuseLinkedParents([.. deleted, .. written, .. written.Select(path => $"{Committed}/{path}")]);

        // Copy the .gitignore, because the waiting files still need it.
        if (written.Remove(IgnoreFile) && File.ReadAllText(Path.Join(committed, IgnoreFile)) != IgnoreWaiting)
        {
            File.Delete(PathOf(IgnoreFile));
            File.Copy(Path.Join(committed, IgnoreFile), PathOf(IgnoreFile));
        }

        // On a disk that ignores case, deleting WEB1.pem would hit a new web1.pem. So delete first, and only once.
        foreach (var path in deleted)
        {
            RelativePath.Check(path);
            File.Delete(PathOf(path));
        }

        File.Delete(deletions);
        ParallelWork.ForEach(written, path =>
        {
            CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
            File.Move(Path.Join(committed, path), PathOf(path), overwrite: true);
        });

        if (FlushesFiles)
            Sync(Directory.GetDirectories(_path, "*", SearchOption.AllDirectories), _path);
        Directory.Delete(committed, recursive: true);
    }

    /// <summary>
    /// Refuses paths below a symbolic link, because a committed link could redirect secrets and deletions anywhere.
    /// </summary>
    private void RefuseLinkedParents(IEnumerable<string> paths)
    {
        foreach (var parent in paths.SelectMany(RelativePath.ListParents).Distinct().Select(PathOf))
            if (new DirectoryInfo(parent).LinkTarget is not null)
                throw new SecretsException($"{parent} is a symbolic link. Replace it with a directory.");
    }

    /// <summary>
    /// Refuses a file whose name exists in another case. On a disk that ignores case, a new ca-key.pem would replace
    /// the user's CA-key.pem.
    /// </summary>
    private void RefuseOtherSpellings(IReadOnlyList<(string Path, Content? Content)> files)
    {
        var spelling = new DiskSpelling();
        var written = files.Where(file => file.Content is not null).Select(file => file.Path);
        var deleted = files.Where(file => file.Content is null).Select(file => file.Path);
        foreach (var path in written.Except(deleted, StringComparer.OrdinalIgnoreCase).Select(PathOf))
            if (spelling.FindOtherName(path) is { } name)
                throw new SecretsException($"{path} would replace {name}, because the disk ignores case. Rename it.");
    }

    private void DeleteStaged()
    {
        var staging = new DirectoryInfo(PathOf(Staging));
        if (!staging.Exists)
            return;
        if (staging.LinkTarget is null)
        {
            Array.ForEach(staging.GetDirectories(), directory => directory.Delete(recursive: true));
            foreach (var file in staging.GetFiles().Where(file => file.Name != IgnoreFile))
                file.Delete();
        }

        staging.Delete(recursive: true);
    }

    private static FileStreamOptions NewFile()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnly;
        return options;
    }

    /// <summary>
    /// Creates a private directory and its missing parents one by one, because .NET gives the mode only to the last
    /// directory of a path.
    /// </summary>
    private static void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
            return;
        if (Path.GetDirectoryName(path) is { } parent)
            CreateDirectory(parent);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
    }

    /// <summary>The bundle that a path is in; null if it is in none.</summary>
    private static string? FindEnclosingBundle(string path)
    {
        for (var directory = path; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            if (EarlierBuilds.ReadHeaders(LinkPolicy.NameOf(directory)).Count > 0)
                return LocalPath.WithSlashes(directory);
        }

        return null;
    }

    private string PathOf(string path) => LocalPath.Join(_path, path);
}
