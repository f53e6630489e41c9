namespace ConsulGen.Cli;

/// <summary>Lets a library read a directory of this machine.</summary>
/// <param name="directory">As the user has typed it.</param>
internal sealed class LocalDirectory(string directory) : IReadOnlyDirectory
{
    /// <summary>The index of 50,000 hosts with certificates has half of that.</summary>
    private const int MaxFileBytes = 64 * 1024 * 1024;

    private readonly string _fullPath = Path.GetFullPath(directory);
    private readonly DiskSpelling _spelling = new();

    public string Describe(string path = "") => LocalPath.Join(directory, path);

    /// <summary>Whether the path exists. On any disk, <c>WEB1.pem</c> doesn't count as <c>web1.pem</c>.</summary>
    public bool Has(string path)
    {
        var fullPath = Path.Join(_fullPath, path);
        return Path.Exists(fullPath) && _spelling.FindOtherName(fullPath) is null;
    }

    public string? ReadText(string path)
    {
        if (!Has(path))
            return null;
        var info = new FileInfo(Path.Join(_fullPath, path));
        if (info.Exists && info.LinkTarget is not null)
            info = (FileInfo)info.ResolveLinkTarget(returnFinalTarget: true)!;
        if (!info.Exists)
            return null;
        // Devices and pipes have no length, and reading them might never end.
        return info.Length == 0 ? "" : TextFile.Read(info.FullName, MaxFileBytes);
    }

    public IEnumerable<string> ListFiles() => ListNames(Directory.GetFiles);

    public IEnumerable<string> ListDirectories() => ListNames(Directory.GetDirectories);

    public IReadOnlyDirectory OpenDirectory(string name) => new LocalDirectory(Describe(name));

    private IEnumerable<string> ListNames(Func<string, string[]> listPaths) =>
        Directory.Exists(_fullPath) ? listPaths(_fullPath).Select(path => Path.GetFileName(path)) : [];
}
