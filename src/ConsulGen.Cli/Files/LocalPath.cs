namespace ConsulGen.Cli;

/// <summary>
/// Builds paths of this machine with <c>/</c>, which Windows accepts too. Use it instead of <see cref="Path"/> for each
/// path that is printed or stored, so that the output is the same on all systems.
/// </summary>
internal static class LocalPath
{
    /// <summary>Replaces the separators of Windows. Elsewhere, a backslash is a part of a name, and stays.</summary>
    public static string WithSlashes(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    public static string Join(string? directory, string path) => WithSlashes(Path.Join(directory, path));

    public static string GetFullPath(string path) => WithSlashes(Path.GetFullPath(path));

    public static string GetRelativePath(string from, string path) => WithSlashes(Path.GetRelativePath(from, path));

    /// <summary>Returns an empty text if the path has no directory.</summary>
    public static string GetDirectoryName(string path) => WithSlashes(Path.GetDirectoryName(path) ?? "");
}
