using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>Relative paths in a directory, which use <c>/</c> and never leave it.</summary>
internal static class RelativePath
{
    /// <summary>The directory of a path. <c>""</c> for the top directory.</summary>
    public static string Parent(string path)
    {
        var slash = path.LastIndexOf('/');
        return slash < 0 ? "" : path[..slash];
    }

    /// <summary>Returns <c>a/b</c> and <c>a</c> for <c>a/b/c</c>.</summary>
    public static IEnumerable<string> ListParents(string path)
    {
        for (var parent = Parent(path); parent.Length > 0; parent = Parent(parent))
            yield return parent;
    }

    /// <summary>Checks a path a second time after Core, so that a bug can't write outside the directory.</summary>
    /// <exception cref="InvalidOperationException">A bug in ConsulGen.</exception>
    public static void Check(string path)
    {
        if (!Manifest.IsValidPath(path))
            throw new InvalidOperationException($"the path \"{path}\" may lead out of its directory");
    }

    /// <summary>Checks that a path is a single name.</summary>
    /// <exception cref="InvalidOperationException">A bug in ConsulGen.</exception>
    public static void CheckName(string name)
    {
        if (!Manifest.IsValidPath(name) || Parent(name).Length > 0)
            throw new InvalidOperationException($"\"{name}\" is no plain file name");
    }
}
