namespace ConsulGen.Plan;

/// <summary>Finds the files that differ between two bundles.</summary>
internal static class FileDifference
{
    /// <summary>
    /// With fewer agents, starting a second thread takes longer than creating the files. With 10,000, it saves a tenth
    /// of a plan.
    /// </summary>
    private const int WorthThreads = 1000;

    /// <summary>Files that belong to no host, except the manifest, which always differs.</summary>
    public static ImmutableArray<FileChange> Shared(TopologyChange change)
    {
        var (old, next) = (change.Old.Deployed, change.New);
        List<BundleFile> before = [],
            after = [];
        ParallelWork.Invoke(
            next.Agents.Length > WorthThreads,
            () => before.AddRange(BundleBuilder.SharedFiles(old)),
            () => after.AddRange(BundleBuilder.SharedFiles(next))
        );
        return Compare(before, after, 0, 0);
    }

    /// <summary>Files in a host's directory, relative to it.</summary>
    public static ImmutableArray<FileChange> CompareHostFiles(Host old, Host next, TopologyChange change) =>
        Compare(
            BundleBuilder.FilesOf(old, change.Old.Deployed),
            BundleBuilder.FilesOf(next, change.New),
            old.BundlePath.Length + 1,
            next.BundlePath.Length + 1
        );

    /// <param name="oldStart">The length of the directory's path in the old paths.</param>
    /// <param name="newStart">The length of the directory's path in the new paths.</param>
    private static ImmutableArray<FileChange> Compare(
        IEnumerable<BundleFile> old,
        IEnumerable<BundleFile> next,
        int oldStart,
        int newStart
    )
    {
        var before = old.ToDictionary(f => f.Path[oldStart..], StringComparer.Ordinal);
        var changes = new List<FileChange>();
        foreach (var file in next)
        {
            var path = file.Path[newStart..];
            if (!before.Remove(path, out var former))
                changes.Add(new FileChange(FileChangeKind.Added, path));
            else if (former with { Path = file.Path } != file)
                changes.Add(new FileChange(FileChangeKind.Changed, path));
        }

        changes.AddRange(before.Keys.Select(path => new FileChange(FileChangeKind.Removed, path)));
        return [.. changes.OrderBy(c => c.Path, StringComparer.Ordinal)];
    }
}
