using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Shows a directory with changes that aren't saved yet. It writes only the changed files. Each other file or whole
/// subdirectory beside them is a symbolic link to the original, which stays valid when the changes are saved.
/// </summary>
internal static class OverlayDirectory
{
    /// <param name="original">It needn't exist.</param>
    /// <param name="changes">By relative paths with <c>/</c>. Null deletes a file.</param>
    /// <returns>The full path of the overlay, or of the original if nothing changes.</returns>
    public static string Create(string overlay, string original, Dictionary<string, Content?> changes)
    {
        original = Path.GetFullPath(original);
        if (changes.Count == 0)
            return original;
        var directories = new HashSet<string> { "" };
        foreach (var path in changes.Keys)
            RelativePath.AddParents(directories, path);
        foreach (var directory in directories)
        {
            var (from, to) = (Path.Join(original, directory), Path.Join(overlay, directory));
            Directory.CreateDirectory(to);
            foreach (var entry in Directory.Exists(from) ? Directory.GetFileSystemEntries(from) : [])
            {
                var path = Path.GetRelativePath(original, entry).Replace('\\', '/');
                if (!changes.ContainsKey(path) && !directories.Contains(path))
                    File.CreateSymbolicLink(Path.Join(overlay, path), entry);
            }
        }

        foreach (var (path, content) in changes)
            if (content is not null)
                File.WriteAllBytes(Path.Join(overlay, path), content.Bytes);
        return overlay;
    }
}
