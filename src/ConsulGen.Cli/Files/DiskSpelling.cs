namespace ConsulGen.Cli;

/// <summary>
/// Finds out how the disk spells a name. The disks of Windows and macOS open <c>prod.yml</c> as <c>Prod.yml</c> too,
/// but for Git and Linux, those are two files. An instance lists each directory only once, and isn't thread-safe.
/// </summary>
internal sealed class DiskSpelling
{
    private static readonly EnumerationOptions WithHiddenFiles = new() { AttributesToSkip = FileAttributes.None };

    private readonly Dictionary<string, ILookup<string, string>> _listings = [];

    /// <summary>Returns the path with <c>/</c>, and with each name that exists in the spelling of the disk.</summary>
    public static string Correct(string path)
    {
        var spelling = new DiskSpelling();
        var rootLength = Path.GetPathRoot(path.AsSpan()).Length;
        var corrected = LocalPath.WithSlashes(path[..rootLength]);
        foreach (var name in LocalPath.WithSlashes(path[rootLength..]).Split('/'))
            corrected += (spelling.FindOtherName(corrected + name) ?? name) + "/";
        return corrected[..^1];
    }

    /// <summary>Whether a file or directory exists with exactly this spelling.</summary>
    public static bool Exists(string path) => Path.Exists(path) && Correct(path) == LocalPath.WithSlashes(path);

    /// <summary>Returns the disk's name of the file or directory at a path, if it isn't the path's last name.</summary>
    /// <returns>Null if the names are the same, or if nothing exists there.</returns>
    public string? FindOtherName(string path)
    {
        var name = Path.GetFileName(path);
        var directory = Path.GetDirectoryName(path) is [_, ..] parent ? parent : ".";
        // If the name doesn't exist in another case, the disk doesn't ignore case, and no listing is required.
        var otherCase = name.Any(char.IsLower) ? name.ToUpperInvariant() : name.ToLowerInvariant();
        if (otherCase == name || !Path.Exists(Path.Join(directory, otherCase)) || !Path.Exists(path))
            return null;

        if (!_listings.TryGetValue(directory, out var listing))
            _listings[directory] = listing = ListNames(directory);
        return listing[name].Contains(name) ? null : listing[name].FirstOrDefault();
    }

    private static ILookup<string, string> ListNames(string directory) =>
        Directory
            .EnumerateFileSystemEntries(directory, "*", WithHiddenFiles)
            .Select(entry => Path.GetFileName(entry))
            .ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
}
