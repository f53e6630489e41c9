namespace ConsulGen.Cli;

/// <summary>
/// The directory that <c>consulgen secrets</c> writes: only its owner can read it, and each file is replaced in one
/// step. It remembers which files ConsulGen created, and deletes no others.
/// </summary>
internal sealed class SecretsDirectory : IDisposable
{
    private const string CreatedFiles = "created-files.txt";
    private const string LockFile = ".lock";
    private const string TemporaryFile = ".new";
    private const string VaultHeader = "$ANSIBLE_VAULT";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerOnlyDirectory = OwnerOnly | UnixFileMode.UserExecute;
    private const UnixFileMode Others = (UnixFileMode)0x3F; // rwx of the group and of everyone else

    private readonly string _path;
    private readonly FileStream? _lock;
    private HashSet<string> _created = new(StringComparer.Ordinal);

    /// <summary>This run has created the directory, and no file in it yet.</summary>
    private bool _isNewAndEmpty;

    private SecretsDirectory(string path, FileStream? lockFile)
    {
        _path = path;
        _lock = lockFile;
    }

    /// <summary>Opens a directory to read from, such as the one of an earlier release.</summary>
    /// <exception cref="SecretsException">It doesn't exist, or has encrypted files.</exception>
    public static SecretsDirectory OpenToRead(string path)
    {
        if (!Directory.Exists(path))
            throw new SecretsException($"{path} is not a directory.");
        CheckNotEncrypted(path);
        return new SecretsDirectory(Path.GetFullPath(path), null);
    }

    /// <summary>Opens or creates the directory to write to, and keeps other runs out until it is disposed.</summary>
    /// <exception cref="SecretsException">Secrets are not safe there, or another run is using it.</exception>
    public static SecretsDirectory OpenToWrite(string path)
    {
        var full = Path.GetFullPath(path);
        if (File.Exists(full))
            throw new SecretsException($"{path} is a file, not a directory.");
        if (FindEnclosingBundle(full) is { } bundle)
            throw new SecretsException($"{path} is in the bundle {bundle}, which must not contain secrets.");
        var isNew = !Directory.Exists(full);
        if (isNew)
            CreateDirectory(full);
        else if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(full) & Others) != 0)
            throw new SecretsException($"Other users can open {path}. Run: chmod 700 {path}");
        CheckNotEncrypted(path);

        var file = new FileStream(Path.Join(full, LockFile), NewFile(FileMode.OpenOrCreate));
        if (!NativeMethods.TryLock(file.SafeFileHandle))
        {
            file.Dispose();
            throw new SecretsException($"Another run of consulgen is using {path}. Try again when it has finished.");
        }

        var directory = new SecretsDirectory(full, file) { _isNewAndEmpty = isNew };
        File.Delete(directory.PathOf(TemporaryFile)); // a killed run may have left it
        var lines = (directory.Read(CreatedFiles) ?? "").Split('\n');
        directory._created = [.. lines.Where(l => l.Length > 0 && !l.StartsWith('#'))];
        return directory;
    }

    /// <returns>Null if there is no such file.</returns>
    public string? Read(string path) => File.Exists(PathOf(path)) ? File.ReadAllText(PathOf(path)) : null;

    /// <summary>
    /// Call it before the first <see cref="Write"/>, so that the next run knows the files of one that was killed.
    /// </summary>
    /// <param name="paths">All files that the next writes may create.</param>
    public void Claim(IEnumerable<string> paths)
    {
        var missing = paths.Where(p => !_created.Contains(p) && !File.Exists(PathOf(p))).ToList();
        if (missing.Count == 0)
            return;
        _created.UnionWith(missing);
        SaveCreated();
    }

    /// <summary>Replaces or creates a file, unless it has this text already.</summary>
    /// <returns>True if the file has changed.</returns>
    public bool Write(string path, string text)
    {
        RelativePath.Check(path);
        if (Read(path) == text)
            return false;
        _isNewAndEmpty = false;
        var (temporary, target) = (PathOf(TemporaryFile), PathOf(path));
        if (Path.GetDirectoryName(target) is { } parent)
            CreateDirectory(parent);
        using (var file = new FileStream(temporary, NewFile(FileMode.Create)))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            // Secrets that can't be created again must survive a power failure.
            file.Flush(flushToDisk: IsIrreplaceable(path));
        }

        File.Move(temporary, target, overwrite: true);
        return true;
    }

    /// <summary>The CA, gossip keys and management tokens: a running cluster accepts no others.</summary>
    private static bool IsIrreplaceable(string path) =>
        !path.Contains('/', StringComparison.Ordinal) || path.EndsWith("/management.token", StringComparison.Ordinal);

    /// <summary>
    /// Deletes files that ConsulGen created and that no host needs any more, but never the CA, a gossip key or a
    /// management token.
    /// </summary>
    /// <param name="isNeeded">Says it for a path.</param>
    /// <returns>How many files it has deleted.</returns>
    public int DeleteUnneeded(Predicate<string> isNeeded)
    {
        var unneeded = _created.Where(p => !isNeeded(p) && !IsIrreplaceable(p)).ToList();
        if (unneeded.Count == 0)
            return 0;
        var deleted = 0;
        foreach (var path in unneeded)
        {
            RelativePath.Check(path);
            if (File.Exists(PathOf(path)))
            {
                File.Delete(PathOf(path));
                deleted++;
            }

            DeleteEmptyDirectories(RelativePath.Parent(path));
        }

        _created.ExceptWith(unneeded);
        SaveCreated();
        return deleted;
    }

    public void Dispose()
    {
        if (_isNewAndEmpty)
            Directory.Delete(_path, recursive: true);
        _lock?.Dispose();
    }

    /// <summary>The directory and those above it, as long as nothing is in them.</summary>
    private void DeleteEmptyDirectories(string path)
    {
        for (; path.Length > 0; path = RelativePath.Parent(path))
        {
            if (!Directory.Exists(PathOf(path)) || Directory.EnumerateFileSystemEntries(PathOf(path)).Any())
                return;
            Directory.Delete(PathOf(path));
        }
    }

    private static FileStreamOptions NewFile(FileMode mode)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnly;
        return options;
    }

    /// <summary>With those above it: .NET gives the mode to the last one only.</summary>
    private static void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
            return;
        if (Path.GetDirectoryName(path) is { } parent)
            CreateDirectory(parent);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerOnlyDirectory);
    }

    /// <summary>The bundle that a path is in; null if it is in none.</summary>
    private static string? FindEnclosingBundle(string path)
    {
        for (var directory = path; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            var files = new[] { Manifest.FileName, "install.sh" };
            if (Array.TrueForAll(files, f => File.Exists(Path.Join(directory, f))))
                return directory;
        }

        return null;
    }

    /// <exception cref="SecretsException">Ansible Vault has encrypted a file.</exception>
    private static void CheckNotEncrypted(string path)
    {
        const int MaxNames = 5;
        var files = Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories);
        var encrypted = files.Where(IsEncrypted).Take(MaxNames + 1).Order(StringComparer.Ordinal).ToList();
        if (encrypted.Count == 0)
            return;
        var command =
            encrypted.Count <= MaxNames
                ? Shell.Line(["ansible-vault", "decrypt", .. encrypted])
                : $"grep -rlZ '^\\{VaultHeader}' {Shell.Word(path)} | xargs -0 ansible-vault decrypt";
        throw new SecretsException($"Ansible Vault has encrypted files in {path}. Decrypt them first:\n  {command}");
    }

    private static bool IsEncrypted(string file)
    {
        Span<byte> start = stackalloc byte[VaultHeader.Length];
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        return stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length
            && start.SequenceEqual(Encoding.ASCII.GetBytes(VaultHeader));
    }

    private string PathOf(string path) => Path.Join(_path, path);

    private void SaveCreated() =>
        Write(
            CreatedFiles,
            "# Files that `consulgen secrets` created. It deletes those that no host needs any more.\n"
                + string.Concat(_created.Order(StringComparer.Ordinal).Select(p => p + "\n"))
        );
}
