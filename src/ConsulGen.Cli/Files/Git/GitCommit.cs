using System.Collections.Concurrent;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>What a path leads to in a commit.</summary>
/// <param name="Commit">The one that has the entry. Inside a submodule, it is a commit of that submodule.</param>
/// <param name="Entry">A link only if that leads nowhere, or out of the repository.</param>
/// <param name="Parent">Null for the top directory.</param>
internal sealed record CommittedPath(GitCommit Commit, GitEntry Entry, CommittedPath? Parent);

/// <summary>
/// Reads a commit as a checkout would show it: through links, submodules and filters. Each method throws
/// <see cref="InputException"/> if it can't tell, so that null always means that the commit lacks the path.
/// </summary>
/// <remarks>Paths are from the current directory.</remarks>
internal sealed class GitCommit
{
    private const int MaxLinks = 40;
    private const int MaxLinkBytes = 4096;

    private readonly ConcurrentDictionary<string, Dictionary<string, (GitKind Kind, string Hash)>> _trees = [];
    private readonly ConcurrentDictionary<string, GitCommit> _submodules = [];
    private readonly DirectoryAnswers<HashSet<string>> _changedFiles;
    private readonly Lazy<GitEntry> _top;

    public GitCommit(GitRepository repository, string hash)
    {
        Repository = repository;
        Hash = hash;
        _top = new(() => new GitEntry(".", GitKind.Directory, FindTree()));
        string[] diff = ["diff", "--name-only", "--no-renames", "-z", hash, "--"];
        _changedFiles = new(directory => [.. repository.RunForFields([.. diff, directory])]);
    }

    public GitRepository Repository { get; }

    public string Hash { get; }

    /// <summary>Whether a path is inside the work tree. It needn't exist.</summary>
    public bool Covers(string path) => LinkPolicy.IsBelow(Path.GetFullPath(path), Repository.Root);

    /// <param name="path">One that the commit <see cref="Covers"/>.</param>
    public CommittedPath? Find(string path)
    {
        var links = 0;
        return Follow(new CommittedPath(this, _top.Value, null), Repository.Relative(path), ref links);
    }

    /// <summary>The names in a directory. Empty if it isn't one.</summary>
    public string[] List(string path) =>
        Find(path) is { Entry.Kind: GitKind.Directory } found ? [.. found.Commit.ReadTree(found.Entry).Keys] : [];

    /// <summary>Returns the content of one of this commit's files. Null if it is larger than the limit.</summary>
    public byte[]? Read(GitEntry file, int maxBytes)
    {
        if (Repository.FindFilter(file.Path) is null)
            return Repository.ReadStored(file.Hash, maxBytes);
        // A filter takes a process for each file, and LFS can need the network. The work tree has most files already.
        var onDisk = LocalPath.Join(Repository.Root, file.Path);
        var directory = RelativePath.Parent(file.Path) is [_, ..] parent ? parent : file.Path;
        if (DiskEntry.Read(onDisk).Kind != EntryKind.File || _changedFiles.Get(directory).Contains(file.Path))
            return Repository.ReadFiltered(file, maxBytes);
        using var stream = File.OpenRead(onDisk);
        return stream.ReadUpTo(maxBytes);
    }

    /// <summary>The full paths of the tracked files at or below a path that differ from the commit.</summary>
    /// <remarks>A changed submodule below the path counts as one file.</remarks>
    public IEnumerable<string> ListChangedFiles(string path)
    {
        var (commit, relative) = Enter(path);
        return from file in commit._changedFiles.Get(relative)
               where GitEntry.IsAtOrBelow(file, relative)
               select Path.GetFullPath(Path.Join(commit.Repository.Root, file));
    }

    /// <summary>Returns the commit that has a path, which is that of a submodule, and the path from its root.</summary>
    public (GitCommit Commit, string Relative) Enter(string path)
    {
        var top = LinkPolicy.WorkTreeOf(path);
        var isNested = top is not null && top != Repository.Root && Covers(top);
        var commit = isNested && Find(top!) is { Entry.Path: "." } submodule ? submodule.Commit : this;
        return (commit, commit.Repository.Relative(path));
    }

    private string FindTree()
    {
        if (Repository.FindObject(Hash + "^{tree}") is { } tree)
            return tree.Hash;
        var directory = LocalPath.GetRelativePath(".", Repository.Root);
        var fetch = Shell.Line("git", "-C", directory, "fetch", "origin", Hash);
        throw new InputException($"The repository in {directory} lacks the commit {Hash[..7]}. Run `{fetch}`.");
    }

    private static CommittedPath? Follow(CommittedPath start, string path, ref int links)
    {
        var at = start;
        foreach (var name in path.Split('/').Where(name => name is not ("" or ".")))
        {
            if (at.Entry.Kind == GitKind.Link)
                return at;
            if ((name == ".." ? at.Parent : at.Commit.FindChild(at, name, ref links)) is not { } next)
                return null;
            at = next;
        }

        return at;
    }

    private CommittedPath? FindChild(CommittedPath directory, string name, ref int links)
    {
        if (directory.Entry.Kind != GitKind.Directory || !ReadTree(directory.Entry).TryGetValue(name, out var child))
            return null;
        var path = directory.Entry.Path == "." ? name : $"{directory.Entry.Path}/{name}";
        if (child.Kind == GitKind.Submodule)
        {
            var submodule = _submodules.GetOrAdd(path, _ => OpenSubmodule(path, child.Hash));
            return new CommittedPath(submodule, submodule._top.Value, directory);
        }

        var found = new CommittedPath(this, new GitEntry(path, child.Kind, child.Hash), directory);
        if (child.Kind != GitKind.Link || ++links > MaxLinks)
            return found;
        if (Repository.ReadStored(child.Hash, MaxLinkBytes) is not [not (byte)'/', ..] target)
            return found;
        return Follow(directory, Encoding.UTF8.GetString(target), ref links) ?? found;
    }

    private GitCommit OpenSubmodule(string path, string hash)
    {
        var root = LocalPath.Join(Repository.Root, path);
        if (Repository.Session.FindRepository(root) is { } repository && repository.Root == root)
            return new GitCommit(repository, hash);
        throw new InputException(
            $"The submodule {path} isn't checked out. Run `git submodule update --init --recursive`."
        );
    }

    private Dictionary<string, (GitKind Kind, string Hash)> ReadTree(GitEntry directory) =>
        _trees.GetOrAdd(directory.Hash, hash =>
        {
            using var tree = new MemoryStream(
                Repository.ReadStored(hash, Limits.Bytes)
                    ?? throw new InputException($"The directory {directory.Path} has too many files.")
            );
            // Each entry is "MODE NAME", a null character, and the hash in binary.
            var entries = new Dictionary<string, (GitKind, string)>();
            var childHash = new byte[hash.Length / 2];
            while (tree.Position < tree.Length)
            {
                var (mode, name) = (tree.ReadField(' '), tree.ReadField('\0'));
                tree.ReadExactly(childHash);
                entries[name] = (GitEntry.ParseMode(mode), Convert.ToHexStringLower(childHash));
            }

            return entries;
        });
}
