namespace ConsulGen.Cli;

/// <summary>All entries below a directory of a commit, by their paths from the root of the repository.</summary>
internal sealed class GitListing
{
    /// <summary>The hash of each file. Null for a link or a submodule.</summary>
    private readonly Dictionary<SplitPath, string?> _hashes = [];

    /// <summary>Each hash and each part of a path once, because hosts share most of them.</summary>
    private readonly HashSet<string> _texts = [];

    /// <summary>Creates the listing of a directory that the commit lacks.</summary>
    public GitListing() { }

    /// <param name="directory">From the root of the repository, which is <c>.</c>.</param>
    public GitListing(GitCommit commit, string directory)
    {
        // `git ls-tree -r` would read an object for each directory, which takes seconds for a large bundle. The index
        // is one file, and Git skips equal directories when it compares that with a commit.
        string[] diff = ["diff-index", "--cached", "--no-renames", "--ignore-submodules=none", "-z", commit.Hash];
        var comparing = Task.Run(() => commit.Repository.RunForFields([.. diff, "--", directory]));
        commit.Repository.ReadIndex(directory, Set);

        // Each change is ":OLD_MODE NEW_MODE OLD_HASH NEW_HASH STATUS", and then the path.
        foreach (var change in comparing.GetAwaiter().GetResult().Chunk(2))
        {
            var words = change[0].Split(':', ' ');
            Set(new GitEntry(change[1], GitEntry.ParseMode(words[1]), words[3]));
        }
    }

    public IEnumerable<string> Paths => _hashes.Keys.Select(path => path.Host + path.Rest);

    public bool Has(string path) => _hashes.ContainsKey(SplitPath.Parse(path));

    /// <returns>Null if the path is missing, or is a link or a submodule.</returns>
    public GitEntry? FindFile(string path) =>
        _hashes.GetValueOrDefault(SplitPath.Parse(path)) is { } hash ? new GitEntry(path, GitKind.File, hash) : null;

    private void Set(GitEntry entry)
    {
        var (host, rest) = SplitPath.Parse(entry.Path);
        var path = new SplitPath(Intern(host), Intern(rest));
        if (entry.Kind == GitKind.None)
            _hashes.Remove(path);
        else
            _hashes[path] = entry.Kind == GitKind.File ? Intern(entry.Hash) : null;
    }

    private string Intern(string text)
    {
        if (_texts.TryGetValue(text, out var known))
            return known;
        _texts.Add(text);
        return text;
    }

    /// <summary>A path, split before <c>/rootfs/</c> so that hosts can share the rest of it.</summary>
    private readonly record struct SplitPath(string Host, string Rest)
    {
        public static SplitPath Parse(string path)
        {
            var end = Math.Max(0, path.IndexOf("/rootfs/", StringComparison.Ordinal));
            return new(path[..end], path[end..]);
        }
    }
}
