namespace ConsulGen.Core.Bundles;

/// <summary>Compares absolute paths on a host. It ignores case, as the disk with the bundle may.</summary>
internal static class HostPaths
{
    /// <summary>The directories in a path, from the root down.</summary>
    public static List<string> ListDirectories(string path)
    {
        var directories = new List<string>();
        for (var end = path.IndexOf('/'); end >= 0; end = path.IndexOf('/', end + 1))
            directories.Add(path[..end]);
        return directories;
    }

    /// <summary>Whether the paths are equal, or one is a directory in the other.</summary>
    public static bool Conflict(string path, string other) =>
        path.Equals(other, StringComparison.OrdinalIgnoreCase) || IsBelow(path, other) || IsBelow(other, path);

    public static bool IsBelow(string path, string directory) =>
        path.Length > directory.Length
        && path[directory.Length] == '/'
        && path.StartsWith(directory, StringComparison.OrdinalIgnoreCase);
}
