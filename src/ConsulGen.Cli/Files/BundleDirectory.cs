namespace ConsulGen.Cli;

/// <summary>
/// The bundle's directory, and two temporary paths next to it that exist only during a build, or after a killed one.
/// </summary>
internal sealed class BundleDirectory(string outputDirectory, string name)
{
    public string DirectoryPath { get; } = Path.Join(outputDirectory, name);

    /// <summary>New files wait here until all of them are complete.</summary>
    public string Staging { get; } = Path.Join(outputDirectory, $".{name}.consulgen-new");

    public string Lock { get; } = Path.Join(outputDirectory, $".{name}.consulgen-lock");

    /// <summary>True if neither a bundle nor anything else exists at the path.</summary>
    public bool IsFree => DiskEntry.Read(DirectoryPath).Kind == EntryKind.None;

    public bool HasLeftovers => new[] { Staging, Lock }.Any(path => DiskEntry.Read(path).Kind != EntryKind.None);

    /// <summary>Rejects a file or a link, because the files would be written to the link's target.</summary>
    public void Check()
    {
        if (DiskEntry.Read(DirectoryPath).Kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{DirectoryPath} is a file or a symbolic link, but the bundle needs a directory there. Move it, or "
                    + "choose another --output."
            );
    }

    /// <summary>Cleans up after a killed build.</summary>
    public void Recover()
    {
        var kind = DiskEntry.Read(Staging).Kind;
        if (kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{Staging} is not a directory, but the build needs this name for one. Remove it."
            );
        if (kind == EntryKind.Directory)
            Directory.Delete(Staging, recursive: true);
    }

    /// <summary>The next build removes what can't be removed now.</summary>
    public void TryRemoveStaging()
    {
        try
        {
            Recover();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException) { }
    }
}
