using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads inventories from a commit, with the files that they name. It follows links inside the repository. Every method
/// throws <see cref="InputException"/> if Git can't answer, so that a missing file always means a new inventory.
/// </summary>
/// <param name="revision">A branch stands for the commit at which the work tree left it. A commit or a tag is read
/// exactly, or a rollback would show no change.</param>
internal sealed class GitRevision(string revision, Profile profile = Profile.Default)
{
    /// <summary>For the root of each repository: the commit to read, and the one that the revision names.</summary>
    private readonly Dictionary<string, (string Read, string Named)> _commits = [];

    private readonly Dictionary<string, Compilation?> _compiled = [];

    /// <summary>The set of rules for the old inventories, which the new ones must share.</summary>
    public Profile Profile => profile;

    /// <summary>Whether a position is in a file of a commit, and not in one of the work tree.</summary>
    public static bool IsInCommit(SourceSpan span) => span.Source is { } file && file.Path != file.Location;

    /// <summary>Whether the commit has this file or directory.</summary>
    public bool Has(string path) => Find(path).Header is [_, "blob" or "tree", _];

    /// <returns>Null if the commit has no such file or directory.</returns>
    public Compilation? Compile(string path) =>
        _compiled.GetOrAdd(Path.GetFullPath(path), _ => Compile(path, new CompileOptions { Profile = profile }));

    private Compilation? Compile(string path, CompileOptions options)
    {
        if (Read(path) is not var (isDirectory, bytes))
            return null;
        List<string> files = isDirectory ? [.. List(path).Select(f => LocalPath.Join(path, f))] : [];
        List<SourceText> sources = isDirectory
            ? [.. files.Where(InventoryInput.IsPartOfDirectory).Select(ReadFile)]
            : [ToSource(path, bytes)];
        if (sources.Count == 0)
            return null;
        var name = isDirectory
            ? Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
            : Path.GetFileNameWithoutExtension(path);
        var nested = isDirectory ? OpenDirectory(path, path)?.Paths ?? [] : [];
        var input = new InventoryFiles(sources, name, (file, _) => ReadReferenced(file, RootOf(path)))
        {
            ParentName = InventoryInput.FindParentName(path),
            UnmergedFiles = InventoryInput.UnmergedFilesAmong(path, nested),
            AnsibleDirectories = InventoryInput.AnsibleDirectoriesAmong(files),
        };
        return InventoryCompiler.Compile(input, options);
    }

    /// <returns>Null if the directory isn't in the repository of the inventory.</returns>
    public GitDirectory? OpenDirectory(string directory, string inventory)
    {
        var root = RootOf(inventory);
        if (directory.Any(char.IsControl) || LinkPolicy.WorkTreeOf(directory) != root)
            return null;
        var relative = LocalPath.GetRelativePath(root, directory).TrimEnd('/');
        return new GitDirectory(FindCommits(inventory).Read, relative, RunGit);

        byte[] RunGit(string[] arguments, string input, Action<Stream>? readOutput)
        {
            var git = new ProcessStartInfo("git", ["-C", root, .. arguments]);
            return Check(ExternalProgram.Run(git, input, readOutput), inventory).Bytes;
        }
    }

    /// <summary>Whether the commit or an earlier one has the path, as far as the clone's history goes.</summary>
    public bool EverHad(string path)
    {
        var relative = LocalPath.GetRelativePath(RootOf(path), path);
        return QueryGit(path, "--literal-pathspecs", "rev-list", "-1", FindCommits(path).Read, "--", relative) != "";
    }

    /// <summary>The full paths of the tracked files below a directory that differ from the commit.</summary>
    public HashSet<string> ListChangedFiles(string directory, string inventory)
    {
        var root = RootOf(inventory);
        string[] diff = ["--no-optional-locks", "--literal-pathspecs", "diff", "--name-only", "--no-renames", "-z"];
        string[] arguments = [.. diff, FindCommits(inventory).Read, "--", LocalPath.GetRelativePath(root, directory)];
        var files = Git(inventory, "", arguments).Output.Split('\0', StringSplitOptions.RemoveEmptyEntries);
        return [.. files.Select(file => Path.GetFullPath(Path.Join(root, file)))];
    }

    /// <summary>The text of a file in the commit. Null if it has no such file.</summary>
    public string? ReadText(string path) =>
        Find(path) is ([_, "blob", _], var bytes) ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>The files at or below these paths that differ from the commit, including untracked ones.</summary>
    /// <returns>Paths from the current directory, in ordinal order. It skips paths outside the repository.</returns>
    public List<string> ListChangedOrNewFiles(IEnumerable<string> paths, string inventory)
    {
        var root = RootOf(inventory);
        var inside = paths.Where(path => !path.Any(char.IsControl) && LinkPolicy.WorkTreeOf(path) == root).ToList();
        if (inside.Count == 0)
            return [];
        string[] list = ["--literal-pathspecs", "ls-files", "-z", "--others", "--exclude-standard", "--"];
        var relative = inside.Select(path => LocalPath.GetRelativePath(root, path));
        var output = Git(inventory, "", [.. list, .. relative]).Output;
        var untracked = output.Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(file => Path.Join(root, file));
        var files = inside.SelectMany(path => ListChangedFiles(path, inventory)).Concat(untracked);
        return [.. files.Select(file => LocalPath.GetRelativePath(".", file)).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>The newest commit of the current branch that changed one of these files. Null if none did.</summary>
    public GitRevision? FindLastCommit(IEnumerable<string> files, string inventory)
    {
        var relative = files.Select(file => LocalPath.GetRelativePath(RootOf(inventory), file));
        var commit = QueryGit(inventory, ["--literal-pathspecs", "rev-list", "-1", "HEAD", "--", .. relative]);
        return string.IsNullOrEmpty(commit) ? null : new GitRevision(commit, profile);
    }

    /// <summary>The lines that the commit and the earlier ones of its branch have removed from a file.</summary>
    /// <param name="since">In UTC. It also reads the commits of the day before, because clocks differ.</param>
    public IEnumerable<string> ListRemovedLines(string file, DateTime since, string inventory)
    {
        var start = Math.Max(0, ToUnixTime(since) - TimeSpan.SecondsPerDay);
        string[] log = ["--literal-pathspecs", "log", "--first-parent", "-m", "--format=", $"--max-age={start}"];
        string[] patch = ["--unified=0", "--text", "--no-color", "--no-ext-diff", "--no-textconv"];
        var relative = LocalPath.GetRelativePath(RootOf(inventory), file);
        var output = Git(inventory, "", [.. log, .. patch, FindCommits(inventory).Read, "--", relative]).Output;
        return output.Split('\n').Where(line => line.StartsWith('-')).Select(line => line[1..]);
    }

    /// <summary>False if the history of a shallow clone starts after this time, which is in UTC.</summary>
    public bool HasHistorySince(DateTime time, string path)
    {
        if (!IsShallow(path))
            return true;
        var before = $"--min-age={ToUnixTime(time)}";
        return QueryGit(path, "rev-list", "-1", "--first-parent", before, FindCommits(path).Read, "--") != "";
    }

    private static long ToUnixTime(DateTime time) => Math.Max(0, (long)(time - DateTime.UnixEpoch).TotalSeconds);

    /// <summary>The start of the commit's hash, in the repository of a path that was compiled.</summary>
    public string Abbreviate(string path) => FindCommits(path).Read[..7];

    /// <summary>The revision, if it has changed an inventory since the merge base. Otherwise null.</summary>
    /// <param name="old">The inventory at the merge base, or null if it didn't exist.</param>
    public string? FindNewerBranch(string path, Compilation? old)
    {
        var (read, named) = FindCommits(path);
        if (read == named)
            return null;
        var newest = new GitRevision(named).Compile(path, new CompileOptions { Lint = false });
        return newest?.Source?.Text == old?.Source?.Text ? null : revision;
    }

    /// <summary>Lists each YAML file that the work tree lacks, after its directory if that is gone too.</summary>
    /// <param name="path">Any path in the repository.</param>
    public IEnumerable<string> ListDeleted(string path)
    {
        var files = Git(path, "", "ls-tree", "-r", "-z", "--name-only", FindCommits(path).Read)
            .Output.Split('\0')
            .Where(file => InventoryInput.IsPartOfDirectory(file) && !file.Any(char.IsControl))
            .Where(file => !file.Split('/').Contains("rootfs"))
            .Select(file => LocalPath.GetRelativePath(".", Path.Join(RootOf(path), file)))
            .Where(file => !DiskSpelling.Exists(file) && MayBeInventory(file))
            .ToList();
        var directories = files.Select(InventoryInput.DirectoryOf).Distinct().Where(d => !DiskSpelling.Exists(d));
        // A directory counts only if it compiles as one inventory, which a directory of several inventories doesn't.
        return directories.Where(directory => Compile(directory) is { HasErrors: false }).Concat(files);
    }

    /// <summary>A quick test of the text, which saves compiling unrelated YAML files.</summary>
    private bool MayBeInventory(string file)
    {
        var bytes = Find(file).Bytes.AsSpan();
        return bytes.IndexOf("datacenters"u8) >= 0 || bytes.IndexOf("extends"u8) >= 0;
    }

    /// <summary>The current commit at a path, with <c>-dirty</c> if files differ from it. Null without one.</summary>
    public static string? DescribeHead(string path)
    {
        const string Head = "# branch.oid ";
        if (LinkPolicy.WorkTreeOf(path) is not { } root)
            return null;
        // The run itself has put a lock into the directory of secrets.
        const string WithoutLock = $":(exclude,glob)**/{SecretsDirectory.Lock}";
        string[] arguments = ["-C", root, "--no-optional-locks", "status", "--porcelain=v2", "--branch", WithoutLock];
        var lines = ExternalProgram.Run(new ProcessStartInfo("git", arguments), "").Output.TrimEnd().Split('\n');
        if (!lines[0].StartsWith(Head, StringComparison.Ordinal) || lines[0] == Head + "(initial)")
            return null;
        return lines[0][Head.Length..] + (lines.All(line => line.StartsWith('#')) ? "" : "-dirty");
    }

    /// <summary>Returns the paths in the commit or on disk that match a pattern, or else the pattern.</summary>
    public List<string> Expand(string pattern) => PathPattern.Expand(pattern, List);

    private FileResult ReadReferenced(string path, string root)
    {
        try
        {
            return LinkPolicy.WorkTreeOf(path) == root
                ? new FileResult(ReadFile(path))
                : new FileResult(null, "It is outside of the repository, or in a submodule.");
        }
        catch (InputException e)
        {
            return new FileResult(null, e.Message);
        }
    }

    private SourceText ReadFile(string path) =>
        Read(path) is (false, var bytes)
            ? ToSource(path, bytes)
            : throw Unreadable(path, "The commit has no such file.");

    private SourceText ToSource(string path, byte[] bytes)
    {
        var directory = LinkPolicy.IsBelow(Path.GetFullPath(path), Path.GetFullPath(".")) ? "." : RootOf(path);
        var name = "old/" + LocalPath.GetRelativePath(directory, path);
        if (bytes.Length > Limits.Bytes)
            throw InputFile.TooLarge(name, Limits.Bytes);
        return new SourceText(name, InputFile.Decode(name, bytes)) { Location = path };
    }

    /// <summary>The names in a directory. Empty if it isn't one.</summary>
    public string[] List(string path) =>
        Find(path).Header is [var id, "tree", _]
            ? Git(path, "", "ls-tree", "-z", "--full-tree", "--name-only", id).Output.Split('\0')[..^1]
            : [];

    /// <returns>Null if the path didn't exist.</returns>
    private (bool IsDirectory, byte[] Bytes)? Read(string path)
    {
        var (header, bytes) = Find(path);
        if (header is [_, "blob" or "tree", _])
            return (header[1] == "tree", bytes);
        // Git has no object for the path. If the nearest directory above still lists its name, it is a link that leads
        // nowhere, a submodule, or an object that a partial clone lacks. That is an error.
        for (var at = Path.GetFullPath(path); Path.GetDirectoryName(at) is { } parent; at = parent)
            if (Find(parent).Header is [_, "tree", _])
                return List(parent).Contains(Path.GetFileName(at))
                    ? throw Unreadable(path, "It is in a submodule, or a link that leads out of the repository.")
                    : null;
        return null;
    }

    /// <summary>The answer of <c>git cat-file --batch</c>: the words of its first line, and the content.</summary>
    private (string[] Header, byte[] Bytes) Find(string path)
    {
        if (path.Any(char.IsControl))
            throw Unreadable(path, "Its name has a control character.");
        var root = RootOf(path);
        var commit = FindCommits(path).Read;
        var relative = LocalPath.GetRelativePath(root, path).TrimEnd('/');
        var answer = Git(
            path,
            $"{commit}:{(relative == "." ? "" : relative)}\n",
            "cat-file",
            "--batch",
            "--follow-symlinks"
        ).Bytes;
        var end = Array.IndexOf(answer, (byte)'\n');
        return (
            Encoding.UTF8.GetString(answer, 0, end).Split(' '),
            end + 1 < answer.Length ? answer[(end + 1)..^1] : []
        );
    }

    private (string Read, string Named) FindCommits(string path) =>
        _commits.GetOrAdd(RootOf(path), _ =>
        {
            if (ParseCommits(path, revision, "HEAD", "MERGE_HEAD") is not [{ } named, var head, var merging])
                throw new InputException($"There is no revision {revision}. {SuggestFetch(path)}");
            if (revision == "HEAD")
                return (named, named);
            if (IsBranch(path))
                return (FindMergeBase(path, named, head, merging), named);
            CheckUnambiguous(path);
            return (named, named);
        });

    /// <summary>
    /// Refuses a name that several references have, because Git would prefer a tag to a branch of that name.
    /// </summary>
    private void CheckUnambiguous(string path)
    {
        string[] candidates = [$"refs/heads/{revision}", $"refs/remotes/{revision}", $"refs/tags/{revision}"];
        var refs = Git(path, "", ["for-each-ref", "--format=%(refname)", .. candidates]).Output.Split('\n');
        var found = candidates.Intersect(refs).ToList();
        if (found.Count > 1)
            throw new InputException($"{revision} is ambiguous. Write {string.Join(" or ", found)}.");
    }

    private bool IsBranch(string path)
    {
        var name = QueryGit(path, "rev-parse", "--verify", "--symbolic-full-name", "--end-of-options", revision);
        return name?.Split('/') is ["refs", "heads" or "remotes", ..];
    }

    /// <returns>The branch's own commit if the histories are unrelated.</returns>
    private string FindMergeBase(string path, string branch, string? head, string? merging)
    {
        if (head is null || head == branch)
            return branch;
        // During a merge, the work tree already has the changes of both sides.
        if (QueryGit(path, "merge-base", branch, head, merging ?? head) is { } mergeBase)
            return mergeBase;
        if (IsShallow(path))
            throw new InputException($"This shallow clone lacks the merge base with {revision}. {SuggestFetch(path)}");
        return branch;
    }

    private string SuggestFetch(string path)
    {
        var isShallow = IsShallow(path);
        string[] fetch = isShallow ? ["git", "fetch", "--unshallow"] : ["git", "fetch"];
        var remotes = Git(path, "", "remote").Output.Split('\n').Append("origin");
        var name = revision.Split('^', '~')[0];
        // A clone of a single branch stores another one only if the command says where.
        if (name.Split('/', 2) is [var remote, var branch] && remotes.Contains(remote))
            return $"Run `{Shell.Line([.. fetch, remote, $"{branch}:refs/remotes/{name}"])}`.";
        var isCommit = name == "HEAD" || name.All(char.IsAsciiHexDigit);
        if (isShallow && (isCommit || ParseCommits(path, name) is [not null]))
            return $"Run `{Shell.Line(fetch)}`.";
        return $"Check its name. For a branch that you haven't checked out, write origin/{revision}.";
    }

    private bool IsShallow(string path) => QueryGit(path, "rev-parse", "--is-shallow-repository") == "true";

    /// <summary>The hash for each name, or null if it names no commit.</summary>
    private string?[] ParseCommits(string path, params string[] names)
    {
        // Git reads one name from each line.
        if (names.Any(name => name.Any(char.IsControl)))
            return new string?[names.Length];
        var questions = string.Concat(names.Select(name => name + "^{commit}\n"));
        var answers = Git(path, questions, "cat-file", "--batch-check").Output.TrimEnd().Split('\n');
        return [.. answers.Select(answer => answer.Split(' ') is [var hash, "commit", _] ? hash : null)];
    }

    /// <summary>Git's answer of one line, or null if it exits with 1, which means that there is none.</summary>
    private string? QueryGit(string path, params string[] arguments)
    {
        var result = ExternalProgram.Run(new ProcessStartInfo("git", ["-C", RootOf(path), .. arguments]), "");
        return result.ExitCode == 1 ? null : Check(result, path).Output.Trim();
    }

    private string RootOf(string path) =>
        LinkPolicy.WorkTreeOf(path) ?? throw Unreadable(path, "It is not in a Git repository.");

    private ExternalProgram.Result Git(string path, string input, params string[] arguments) =>
        Check(ExternalProgram.Run(new ProcessStartInfo("git", ["-C", RootOf(path), .. arguments]), input), path);

    private ExternalProgram.Result Check(ExternalProgram.Result result, string path) =>
        result.ExitCode == 0 ? result : throw Unreadable(path, "Git says: " + result.Error.Split('\n')[0]);

    private InputException Unreadable(string path, string reason) => new($"Can't read {path} in {revision}. {reason}");
}
