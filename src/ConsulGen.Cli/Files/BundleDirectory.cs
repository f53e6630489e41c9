namespace ConsulGen.Cli;

/// <summary>
/// The bundle's directory, and three temporary paths next to it that exist only during a build, or after a killed one.
/// The new or the old directory is always complete, and <see cref="Recover"/> restores the old one.
/// </summary>
internal sealed class BundleDirectory(string outputDirectory, string name)
{
    public string DirectoryPath { get; } = Path.Join(outputDirectory, name);

    /// <summary>The next bundle. After the swap, the previous one.</summary>
    public string Staging { get; } = Path.Join(outputDirectory, $".{name}.consulgen-new");

    public string Lock { get; } = Path.Join(outputDirectory, $".{name}.consulgen-lock");

    /// <summary>The previous bundle, if the file system can't swap two directories in one step.</summary>
    private string Old { get; } = Path.Join(outputDirectory, $".{name}.consulgen-old");

    /// <summary>True if neither a bundle nor anything else exists at the path.</summary>
    public bool IsFree =>
        DirectoryListing.EntryAt(DirectoryPath).Kind == EntryKind.None
        && DirectoryListing.EntryAt(Old).Kind == EntryKind.None;

    public bool HasLeftovers =>
        new[] { Staging, Old, Lock }.Any(p => DirectoryListing.EntryAt(p).Kind != EntryKind.None);

    /// <summary>Rejects a file or a link, because the files would be written to the link's target.</summary>
    public void Check()
    {
        if (DirectoryListing.EntryAt(DirectoryPath).Kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{DirectoryPath} is a file or a symbolic link, but the bundle needs a directory there. Move it, or "
                    + "choose another --output."
            );
    }

    /// <summary>Cleans up after a killed build.</summary>
    public void Recover()
    {
        CheckLeftover(Staging);
        CheckLeftover(Old);
        if (
            DirectoryListing.EntryAt(DirectoryPath).Kind == EntryKind.None
            && DirectoryListing.EntryAt(Old).Kind == EntryKind.Directory
        )
            Directory.Move(Old, DirectoryPath);
        Remove(Staging);
        Remove(Old);
    }

    /// <summary>Replaces the bundle with the staged directory. The previous one is then a leftover.</summary>
    public void Swap()
    {
        if (DirectoryListing.EntryAt(DirectoryPath).Kind == EntryKind.None)
        {
            Directory.Move(Staging, DirectoryPath);
            return;
        }

        if (NativeMethods.TryExchange(Staging, DirectoryPath))
            return;
        Directory.Move(DirectoryPath, Old);
        try
        {
            Directory.Move(Staging, DirectoryPath);
        }
        catch
        {
            Directory.Move(Old, DirectoryPath);
            throw;
        }
    }

    /// <summary>The next build removes what can't be removed now.</summary>
    public void TryRemoveLeftovers()
    {
        try
        {
            Remove(Staging);
            // Without the bundle's directory, the old one is the bundle.
            if (DirectoryListing.EntryAt(DirectoryPath).Kind == EntryKind.Directory)
                Remove(Old);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException) { }
    }

    private static void CheckLeftover(string path)
    {
        if (DirectoryListing.EntryAt(path).Kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{path} is not a directory, but the build needs this name for one. Remove it."
            );
    }

    private static void Remove(string directory)
    {
        var listing = DirectoryListing.Read(directory);
        foreach (var level in listing.DirectoryLevels)
            ParallelWork.ForEach(level, entry => Unlock(Path.Join(directory, entry.Path), entry.Mode));
        ParallelWork.ForEach([.. listing.Entries.Where(e => e.Kind != EntryKind.Directory)], entry =>
            File.Delete(Path.Join(directory, entry.Path))
        );
        foreach (var level in Enumerable.Reverse(listing.DirectoryLevels))
            ParallelWork.ForEach(level, entry => Directory.Delete(Path.Join(directory, entry.Path)));
    }

    /// <summary>Files in a read-only directory can't be removed.</summary>
    private static void Unlock(string directory, UnixFileMode mode)
    {
        const UnixFileMode writable = UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        if (!OperatingSystem.IsWindows() && !mode.HasFlag(writable))
            File.SetUnixFileMode(directory, mode | writable);
    }
}
