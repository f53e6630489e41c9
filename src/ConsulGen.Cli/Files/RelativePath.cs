using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>Relative paths in a bundle, which use <c>/</c> and never leave it.</summary>
internal static class RelativePath
{
    /// <summary>The directory of a path. <c>""</c> for the bundle itself.</summary>
    public static string Parent(string path)
    {
        var slash = path.LastIndexOf('/');
        return slash < 0 ? "" : path[..slash];
    }

    /// <summary>The directories of a path that another path isn't in, from the top.</summary>
    public static IEnumerable<string> ParentsExcept(string path, string other)
    {
        var slash = path.IndexOf('/', path.AsSpan().CommonPrefixLength(other));
        for (; slash >= 0; slash = path.IndexOf('/', slash + 1))
            yield return path[..slash];
    }

    /// <summary>Adds all parent directories of a path, including the bundle itself.</summary>
    public static void AddParents(HashSet<string> directories, string path)
    {
        while (path.Length > 0)
        {
            path = Parent(path);
            if (!directories.Add(path))
                return;
        }
    }

    /// <summary>
    /// Core has already checked every name. This is a second check, so that a bug can't write outside the bundle.
    /// </summary>
    /// <exception cref="InvalidOperationException">A bug in ConsulGen.</exception>
    public static void Check(string path)
    {
        foreach (var part in path.AsSpan().Split('/'))
            if (!IsPlain(path.AsSpan(part)))
                throw new InvalidOperationException($"the bundle's path \"{path}\" may lead out of it");
    }

    /// <exception cref="InvalidOperationException">A bug in ConsulGen.</exception>
    public static void CheckName(string bundle)
    {
        if (!IsPlain(bundle))
            throw new InvalidOperationException($"the bundle's name \"{bundle}\" is no plain file name");
    }

    /// <exception cref="InvalidOperationException">A bug in ConsulGen: a path is both a file and a
    /// directory.</exception>
    public static void CheckDirectories(BundleIndex index)
    {
        // In ordinal order, files in a directory follow the file with the directory's name, except for names that
        // continue with a character before the slash.
        for (var i = 0; i < index.Files.Length; i++)
        {
            var file = index.Files[i].Path;
            for (
                var next = i + 1;
                next < index.Files.Length && index.Files[next].Path.StartsWith(file, StringComparison.Ordinal);
                next++
            )
                if (index.Files[next].Path[file.Length] == '/')
                    throw new InvalidOperationException($"the bundle has \"{file}\" as a file and as a folder");
        }
    }

    private static bool IsPlain(ReadOnlySpan<char> name) =>
        name is not ("" or "." or "..") && name.IndexOfAny('/', '\\', '\0') < 0 && !Path.IsPathRooted(name);
}
