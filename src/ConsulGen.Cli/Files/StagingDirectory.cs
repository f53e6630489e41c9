namespace ConsulGen.Cli;

/// <summary>
/// Creates the next bundle next to the current one. Unchanged files are hard links, so they aren't copied, and other
/// programs' files keep their inode, owner and attributes.
/// </summary>
internal sealed class StagingDirectory(string directory, string former, Bundle bundle)
{
    private const UnixFileMode OwnerMayAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const UnixFileMode NewDirectory =
        OwnerMayAll
        | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherExecute;

    // With a relative path, each access would need the current directory first.
    private readonly string _directory = Path.GetFullPath(directory);
    private readonly string _former = Path.GetFullPath(former);
    private bool _umaskIsHarmless;

    /// <summary>Writes a new bundle in one pass, if there is no old one.</summary>
    /// <param name="onFile">Is called for each file.</param>
    public BundleIndex WriteFirstBundle(Action? onFile)
    {
        CreateRoot();
        MakeDirectory(new DiskEntry("", EntryKind.Directory));
        var index = bundle.Index(Write);
        Write([index.Manifest]);
        return index;

        // Several parts can create the same directory.
        void Write(IReadOnlyList<BundleFile> files)
        {
            var previous = "";
            foreach (var file in files)
            {
                RelativePath.Check(file.Path);
                foreach (var parent in RelativePath.ParentsExcept(file.Path, previous))
                    MakeDirectory(new DiskEntry(parent, EntryKind.Directory));
                Create(file);
                onFile?.Invoke();
                previous = file.Path;
            }
        }
    }

    /// <summary>Creates the next bundle from unchanged and changed files.</summary>
    public void WriteNextBundle(BundleComparison plan, BundleIndex index)
    {
        var directories = plan.Directories();
        CreateRoot();
        foreach (var level in directories.GroupBy(f => Depth(f.Path)).OrderBy(l => l.Key))
            ParallelWork.ForEach([.. level], MakeDirectory);
        ParallelWork.ForEach(plan.ListUnchangedEntries(), LinkOrCopy);
        ParallelWork.ForEach([.. plan.ToWrite.GroupBy(f => f.Part)], files => Write(files, index));
        if (OperatingSystem.IsWindows())
            return;
        foreach (var closed in directories.Where(f => f.Mode != default && !f.Mode.HasFlag(OwnerMayAll)))
            File.SetUnixFileMode(Path.Join(_directory, closed.Path), closed.Mode);
    }

    /// <summary>
    /// Checks whether new directories get the right mode. If they do, the others need one system call instead of three.
    /// </summary>
    private void CreateRoot()
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(_directory);
        else
            _umaskIsHarmless =
                (Directory.CreateDirectory(_directory, NewDirectory).UnixFileMode & ~UnixFileMode.SetGroup)
                == NewDirectory;
    }

    private void MakeDirectory(DiskEntry entry)
    {
        var path = Path.Join(_directory, entry.Path);
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
            return;
        }

        Directory.CreateDirectory(path, NewDirectory);
        if (entry.Mode == default && _umaskIsHarmless)
            return;
        // Directories inherit the setgid bit, which a plain 0755 would remove.
        var mode =
            entry.Mode != default
                ? entry.Mode | OwnerMayAll
                : NewDirectory | (File.GetUnixFileMode(path) & UnixFileMode.SetGroup);
        File.SetUnixFileMode(path, mode);
    }

    private void Write(IGrouping<int, BundleEntry> files, BundleIndex index)
    {
        var wanted = files.Select(f => f.Path).ToHashSet(StringComparer.Ordinal);
        foreach (var file in files.Key == BundleIndex.PartOfManifest ? [index.Manifest] : bundle.Part(files.Key))
            if (wanted.Contains(file.Path))
                Create(file);
    }

    private void Create(BundleFile file) =>
        FileContent.Create(Path.Join(_directory, file.Path), file.Content.Bytes, file.Executable, _umaskIsHarmless);

    private void LinkOrCopy(DiskEntry entry)
    {
        var from = Path.Join(_former, entry.Path);
        var to = Path.Join(_directory, entry.Path);
        if ((entry.Kind == EntryKind.File || OperatingSystem.IsLinux()) && NativeMethods.TryLink(from, to))
            return;
        if (entry.Kind == EntryKind.File)
        {
            File.Copy(from, to);
            return;
        }

        var link = new FileInfo(from);
        var target = link.LinkTarget ?? throw new IOException($"Cannot read the symbolic link '{from}'");
        if (link.Attributes.HasFlag(FileAttributes.Directory))
            Directory.CreateSymbolicLink(to, target);
        else
            File.CreateSymbolicLink(to, target);
    }

    private static int Depth(string path) => path.Length == 0 ? 0 : 1 + path.AsSpan().Count('/');
}
