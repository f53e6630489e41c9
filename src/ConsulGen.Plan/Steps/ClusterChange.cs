namespace ConsulGen.Plan;

/// <summary>A change that belongs to no host's files.</summary>
/// <param name="Name">Such as <c>service-defaults web</c>.</param>
/// <param name="Noun">Such as <c>configuration entry</c>.</param>
public sealed record ClusterChange(HostChangeKind Kind, string Name, string Noun)
{
    /// <param name="files">Changed files that belong to no host.</param>
    public static ImmutableArray<ClusterChange> Find(TopologyChange change, ImmutableArray<FileChange> files) =>
        [
            .. ClusterApiStage.Changes(change),
            .. InDirectory(files, "acl/", "policies and tokens"),
            .. InDirectory(files, "prometheus/", "configuration of Prometheus"),
        ];

    private static IEnumerable<ClusterChange> InDirectory(ImmutableArray<FileChange> files, string path, string noun) =>
        files.Any(f => f.Path.StartsWith(path, StringComparison.Ordinal))
            ? [new ClusterChange(HostChangeKind.Changed, path, noun)]
            : [];
}
