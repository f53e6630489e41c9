using System.Collections.Concurrent;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Lists everything below a directory, without following symbolic links.</summary>
internal static class DirectoryScan
{
    /// <summary>Returns the entries by their relative paths with <c>/</c>. A missing directory has none.</summary>
    /// <exception cref="IOException">A directory can't be listed.</exception>
    public static Dictionary<string, DiskEntry> Read(string root)
    {
        var entries = new Dictionary<string, DiskEntry>();
        string[] level = Directory.Exists(root) ? [""] : [];
        while (level.Length > 0)
        {
            var nextLevel = new ConcurrentQueue<string>();
            ParallelWork.ForEach(level, prefix =>
            {
                foreach (var info in new DirectoryInfo(Path.Join(root, prefix)).EnumerateFileSystemInfos())
                {
                    var path = prefix + info.Name;
                    var entry = DiskEntry.FromInfo(info);
                    if (entry.Kind == EntryKind.Directory)
                        nextLevel.Enqueue(path + "/");
                    lock (entries)
                        entries[path] = entry;
                }
            });
            level = [.. nextLevel];
        }

        return entries;
    }
}
