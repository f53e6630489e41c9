using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads inventories from the revision of <c>--base</c>, with the files that they name. Every method throws
/// <see cref="InputException"/> if Git can't answer, so that a missing file always means a new inventory.
/// </summary>
/// <param name="revision">See <see cref="BaseCommits"/>.</param>
internal sealed class GitRevision(GitSession git, string revision, Profile profile = Profile.Default) : IInventoryTree
{
    /// <summary>A plan hides what is protected today also in the old version. No bundle of it is checked.</summary>
    private readonly SecretOrigins _origins = new(git, Inventory.UsualOutput);

    private readonly Dictionary<GitRepository, BaseCommits> _commits = [];
    private readonly Dictionary<GitCommit, DirectoryAnswers<GitListing>> _listings = [];
    private readonly Dictionary<GitCommit, List<string>> _deleted = [];
    private readonly Dictionary<string, GitRevision> _newer = [];
    private readonly Dictionary<string, Compilation?> _compiled = [];

    public GitSession Session => git;

    /// <summary>The set of rules for the old inventories, which the new ones must share.</summary>
    public Profile Profile => profile;

    /// <summary>Whether a position is in a file of a commit, and not in one of the work tree.</summary>
    public static bool IsInCommit(SourceSpan span) => span.Source is { } file && file.Path != file.Location;

    /// <summary>The commit with which the files of this path's repository are compared.</summary>
    public GitCommit CommitOf(string path) => Resolve(path).Compared;

    /// <summary>Whether the commit has this file or directory.</summary>
    public bool Has(string path) => CommitOf(path).Find(path) is not null;

    /// <summary>The names in a directory. Empty if it isn't one.</summary>
    public string[] List(string path) => CommitOf(path).List(path);

    /// <summary>Returns the paths in the commit or on disk that match a pattern, or else the pattern.</summary>
    public List<string> Expand(string pattern) => PathPattern.Expand(pattern, List);

    /// <summary>The text of a file in the commit. Null if it has no such file.</summary>
    public SourceText? Read(string path) => Read(path, CommitOf(path), InputKind.Yaml, new ReadBudget());

    /// <returns>Null if the commit has no such file or directory.</returns>
    public Compilation? Compile(string path) =>
        _compiled.GetOrAdd(
            Path.GetFullPath(path),
            _ => Compile(path, new() { Profile = profile, Lint = false, SecretOrigins = _origins })?.AsOldVersion()
        );

    /// <summary>Takes this as the result of <see cref="Compile(string)"/>, because it read the same texts.</summary>
    public void Reuse(string path, Compilation compilation) => _compiled.TryAdd(Path.GetFullPath(path), compilation);

    /// <summary>The files of the inventory at a path. Null if the commit has none there.</summary>
    public InventoryFiles? ReadInventory(string path)
    {
        var commit = CommitOf(path);
        if (Find(path, commit) is not { } found)
            return null;
        var isDirectory = found.Entry.Kind == GitKind.Directory;
        List<string> files = isDirectory ? [.. List(path).Order(StringComparer.Ordinal).Select(Below)] : [path];
        var budget = new ReadBudget();
        var sources = files
            .Where(file => !isDirectory || InventoryInput.IsPartOfDirectory(file))
            .Select(file => Read(file, commit, InputKind.Yaml, budget))
            .OfType<SourceText>()
            .ToList();
        if (sources.Count == 0)
            return null;
        var name = isDirectory
            ? Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
            : Path.GetFileNameWithoutExtension(path);
        var nested = isDirectory ? OpenDirectory(path, path)?.Paths ?? [] : [];
        return new InventoryFiles(sources, name, CreateReader(commit, budget))
        {
            ParentName = InventoryInput.FindParentName(path),
            UnmergedFiles = InventoryInput.UnmergedFilesAmong(path, nested),
            AnsibleDirectories = InventoryInput.AnsibleDirectoriesAmong(files),
        };

        string Below(string file) => LocalPath.Join(path, file);
    }

    /// <returns>Null if the directory isn't in the repository of the inventory.</returns>
    public GitDirectory? OpenDirectory(string directory, string inventory)
    {
        var commit = CommitOf(inventory);
        if (!commit.Covers(directory))
            return null;
        if (commit.Find(directory) is not { Entry.Kind: GitKind.Directory } found)
            return new GitDirectory(commit, new GitListing(), "");
        var listings = _listings.GetOrAdd(found.Commit, owner => new(path => new GitListing(owner, path)));
        var relative = found.Entry.Path;
        return new GitDirectory(found.Commit, listings.Get(relative), relative == "." ? "" : relative + "/");
    }

    /// <summary>The revision, if it has changed an inventory since the merge base. Otherwise null.</summary>
    /// <param name="old">The inventory at the merge base, or null if it didn't exist.</param>
    public string? FindNewerBranch(string path, Compilation? old)
    {
        var (compared, named) = Resolve(path);
        if (compared.Hash == named)
            return null;
        var newest = _newer.GetOrAdd(named, _ => new(git, named)).Compile(path, new CompileOptions { Lint = false });
        return (newest as CompiledInventory)?.Source.Text == (old as CompiledInventory)?.Source.Text ? null : revision;
    }

    /// <summary>Lists each YAML file that the work tree lacks, after its directory if that is gone too.</summary>
    /// <param name="path">Any path in the repository.</param>
    public IEnumerable<string> ListDeleted(string path)
    {
        var files = _deleted.GetOrAdd(CommitOf(path), ListDeletedFiles);
        var directories = files.Select(InventoryInput.DirectoryOf).Distinct().Where(d => !DiskSpelling.Exists(d));
        // A directory counts only if it compiles as one inventory, which a directory of several inventories doesn't.
        return directories.Where(directory => Compile(directory) is { HasErrors: false }).Concat(files);
    }

    private Compilation? Compile(string path, CompileOptions options) =>
        ReadInventory(path) is { } input ? InventoryCompiler.Compile(input, options) : null;

    private List<string> ListDeletedFiles(GitCommit commit)
    {
        return
        [
            .. from file in commit.Repository.RunForFields("ls-tree", "-r", "-z", "--name-only", commit.Hash)
            where InventoryInput.IsPartOfDirectory(file) && !file.Split('/').Contains("rootfs")
            where file.Split('/') is not [.., "hosts", _, _, HostFile.TemplateDirectory, "etc", _, _, _]
            let path = LocalPath.GetRelativePath(".", Path.Join(commit.Repository.Root, file))
            where !DiskSpelling.Exists(path) && MayBeInventory(path)
            select path,
        ];

        // A quick test, which saves compiling unrelated YAML files. No build has read a file that can't be read here.
        bool MayBeInventory(string path) =>
            CreateReader(commit, new ReadBudget())(path, null).Text?.Text is { } text
            && Regex.IsMatch(text, "datacenters|extends");
    }

    private FileReader CreateReader(GitCommit commit, ReadBudget budget) =>
        (path, directory) =>
        {
            try
            {
                if (!commit.Covers(path))
                    return new FileResult(null, "It is outside of the repository.");
                var text = Read(path, commit, ReadBudget.FindKind(path, directory), budget);
                return text is null ? new FileResult(null, "The commit has no such file.") : new FileResult(text);
            }
            catch (InputException e)
            {
                return new FileResult(null, e.Message);
            }
        };

    private SourceText? Read(string path, GitCommit commit, InputKind kind, ReadBudget budget)
    {
        if (Find(path, commit) is not { Entry.Kind: GitKind.File } file)
            return null;
        var isHere = LinkPolicy.IsBelow(Path.GetFullPath(path), Path.GetFullPath("."));
        var name = "old/" + LocalPath.GetRelativePath(isHere ? "." : commit.Repository.Root, path);
        return TextFile.ToSource(name, budget.Read(name, kind, limit => file.Commit.Read(file.Entry, limit)), path);
    }

    private CommittedPath? Find(string path, GitCommit commit)
    {
        if (path.Any(char.IsControl))
            throw Unreadable(path, "Its name has a control character.");
        var found = commit.Find(path);
        return found?.Entry.Kind == GitKind.Link
            ? throw Unreadable(path, "It is a link that leads nowhere, or out of the repository.")
            : found;
    }

    /// <summary>A submodule of the current repository is at the commit that the revision records for it.</summary>
    private BaseCommits Resolve(string path)
    {
        var repository = git.FindRepository(path) ?? throw Unreadable(path, "It is not in a Git repository.");
        var current = LinkPolicy.WorkTreeOf(".");
        while (current is not null && repository.Root != current && LinkPolicy.IsBelow(repository.Root, current))
        {
            var outer = git.FindRepository(Path.GetDirectoryName(repository.Root)!)!;
            if (outer.ListTracked(repository.Root).ToList() is not [{ Kind: GitKind.Submodule }])
                break;
            repository = outer;
        }

        return _commits.GetOrAdd(repository, _ => BaseCommits.Resolve(repository, revision));
    }

    private InputException Unreadable(string path, string reason) => new($"Can't read {path} in {revision}. {reason}");
}
