using System.IO.Enumeration;

namespace ConsulGen.Cli;

/// <summary>Expands <c>*</c> and <c>?</c> as a Unix shell does, because the shells of Windows don't.</summary>
internal static class PathPattern
{
    /// <summary>Whether the path has wildcards.</summary>
    /// <remarks>A file with this very name is just one match. Otherwise, it could hide all others from a job.</remarks>
    public static bool IsPattern(string path) => path.AsSpan().ContainsAny('*', '?');

    /// <summary>Returns the matching paths in ordinal order, or the pattern itself if there are none.</summary>
    /// <param name="listMore">Returns a directory's names that count besides those on disk.</param>
    public static List<string> Expand(string pattern, Func<string, string[]>? listMore = null)
    {
        if (!IsPattern(pattern))
            return [pattern];
        var matches = FindMatches(pattern.TrimEnd('/'), listMore ?? (_ => []));
        if (pattern.EndsWith('/'))
            matches.RemoveAll(File.Exists);
        return matches.Count > 0 ? matches : [pattern];
    }

    private static List<string> FindMatches(string pattern, Func<string, string[]> listMore)
    {
        if (!IsPattern(pattern))
            return [pattern];
        var matches = new List<string>();
        foreach (var parent in FindMatches(LocalPath.GetDirectoryName(pattern), listMore))
        {
            var directory = parent.Length == 0 ? "." : parent;
            var onDisk = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [];
            var names = onDisk.Select(entry => Path.GetFileName(entry)).Union(listMore(directory));
            foreach (var name in names.Where(IsMatch).Order(StringComparer.Ordinal))
                matches.Add(LocalPath.Join(parent, name));
        }

        return matches;

        bool IsMatch(string name) =>
            !name.StartsWith('.')
            && !DesktopFile.Matches(name)
            && FileSystemName.MatchesSimpleExpression(Path.GetFileName(pattern), name, ignoreCase: false);
    }
}
