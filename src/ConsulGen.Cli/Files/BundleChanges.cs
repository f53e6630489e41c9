namespace ConsulGen.Cli;

/// <summary>What a build did, or would do, to a bundle's directory.</summary>
/// <param name="Changes">In ordinal order of paths.</param>
/// <param name="Files">The number of files in the bundle.</param>
internal sealed record BundleChanges(ImmutableArray<BundleChange> Changes, int Files)
{
    public bool IsUpToDate => Changes.IsEmpty;

    /// <summary>The paths that are <see cref="ChangeKind.Foreign"/>. If there are any, nothing is written.</summary>
    public List<string> ListForeignFiles() => [.. Changes.Where(c => c.Kind == ChangeKind.Foreign).Select(c => c.Path)];
}

/// <summary>A file that differs between a bundle and its directory.</summary>
/// <param name="Path">Relative to the bundle, with <c>/</c>.</param>
internal readonly record struct BundleChange(string Path, ChangeKind Kind);

/// <summary>What a build does with a path.</summary>
internal enum ChangeKind
{
    Added,

    /// <summary>Its content differs.</summary>
    Changed,

    Removed,

    /// <summary>
    /// No build wrote it, and it is in the way of the bundle's files or in a directory that gets deployed. With
    /// <c>--force</c>, it is <see cref="Changed"/> or <see cref="Removed"/> instead.
    /// </summary>
    Foreign,
}
