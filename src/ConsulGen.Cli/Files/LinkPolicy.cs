namespace ConsulGen.Cli;

/// <summary>
/// Stops links that lead out of a repository, because a job could otherwise read or write files that a stranger chose.
/// A relative path without <c>..</c> must stay below the current directory. Any other path must stay in the directory
/// that it names.
/// </summary>
internal static class LinkPolicy
{
    private const int MaxLinks = 40;

    /// <exception cref="InputException">A link leads out of the directory.</exception>
    public static void Check(string path)
    {
        var full = Path.GetFullPath(path);
        var isBelow = !Path.IsPathRooted(path) && !path.Split('/', Path.DirectorySeparatorChar).Contains("..");
        var root = isBelow ? Path.GetFullPath(".") : Path.GetDirectoryName(full);
        if (root is not null)
            Check(path, full, root, isBelow ? "the current directory" : "its directory");
    }

    /// <summary>Checks a path that contains a name from an inventory: it must stay in the directory.</summary>
    /// <exception cref="InputException">It leads out of the directory.</exception>
    public static void CheckBelow(string directory, string path)
    {
        var full = Path.GetFullPath(path);
        var root = LocalPath.GetFullPath(directory);
        if (!IsBelow(full, root))
            throw new InputException($"It is outside of the repository, which is {root}.");
        Check(path, full, root, directory);
        var names = LocalPath.GetRelativePath(NameOf(root), NameOf(full)).Split('/');
        if (names.Contains(".git", StringComparer.OrdinalIgnoreCase))
            throw new InputException("It belongs to Git.");
    }

    /// <summary>The top of the work tree. It is found without following links. Null if there is none.</summary>
    public static string? WorkTreeOf(string path)
    {
        var at = Path.GetFullPath(path);
        while (at is not null && !Path.Exists(Path.Join(at, ".git")))
            at = Path.GetDirectoryName(at);
        return at is null ? null : LocalPath.WithSlashes(at);
    }

    /// <summary>
    /// Returns the top of the work tree. Without Git, it returns the current directory if that contains the given
    /// directory, or else the given directory.
    /// </summary>
    public static string RepositoryOf(string directory) =>
        WorkTreeOf(directory) ?? (IsBelow(Path.GetFullPath(directory), Path.GetFullPath(".")) ? "." : directory);

    public static bool IsBelow(string full, string root)
    {
        var relative = Path.GetRelativePath(root, full);
        return !Path.IsPathRooted(relative) && relative.Split('/', '\\')[0] != "..";
    }

    private static void Check(string path, string full, string root, string name)
    {
        var real = RealPath(full);
        var top = RealPath(root);
        if (real is null || top is null)
            throw new InputException($"{path} is a link that can't be resolved.");
        if (!IsBelow(real, top))
            throw new InputException($"{path} is a link to {real}, outside of {name}. Name the target itself.");
    }

    /// <summary>Like <see cref="Check(string)"/>, for a file to overwrite: it must not be a link or a pipe.</summary>
    /// <exception cref="InputException">It is one, or a link leads out of the directory.</exception>
    public static void CheckToWrite(string path)
    {
        Check(path);
        if (new FileInfo(path).LinkTarget is not null)
            throw new InputException($"{path} is a link. Name its target instead.");
        if (File.Exists(path) && NativeMethods.IsSpecialFile(path))
            throw new InputException($"Can't write {path}, because it is a pipe or a device.");
    }

    /// <summary>
    /// Returns the full path with its links resolved, so that two paths of one file compare as equal.
    /// </summary>
    public static string NameOf(string path)
    {
        var full = Path.GetFullPath(path);
        return RealPath(full) ?? full;
    }

    /// <summary>The path without links. Null if they form a cycle.</summary>
    private static string? RealPath(string full)
    {
        var real = Path.GetPathRoot(full) ?? "/";
        var parts = new Stack<string>(Parts(full[real.Length..]));
        for (var links = 0; parts.TryPop(out var part);)
        {
            var next = Path.Join(real, part);
            if (new FileInfo(next).LinkTarget is not { } target)
            {
                real = part == ".." ? Path.GetDirectoryName(real) ?? real : next;
                continue;
            }

            if (++links > MaxLinks)
                return null;
            var targetRoot = Path.GetPathRoot(target) ?? "";
            if (targetRoot.Length > 0)
                real = targetRoot;
            foreach (var below in Parts(target[targetRoot.Length..]))
                parts.Push(below);
        }

        return LocalPath.WithSlashes(real);
    }

    /// <summary>Splits a path into its names, the last one first, so that a stack returns them in order.</summary>
    private static IEnumerable<string> Parts(string path) =>
        path.Split('/', Path.DirectorySeparatorChar).Where(p => p is not ("" or ".")).Reverse();
}
