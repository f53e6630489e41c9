using System.Collections.Concurrent;
using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>
/// A work tree of Git, and the only class that starts Git. Each method throws <see cref="InputException"/> if Git
/// can't answer, so that null or an empty list always means that there is nothing. It is thread-safe.
/// </summary>
/// <remarks>Paths are from the current directory, unless a parameter says otherwise.</remarks>
internal sealed class GitRepository : IDisposable
{
    /// <summary>A hook gets these variables for its own repository. They would mislead Git in a submodule.</summary>
    private static readonly string[] HookVariables = ["GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"];

    private readonly GitBatch _descriptions;
    private readonly GitBatch _contents;
    private readonly GitBatch _filters;
    private readonly GitBatch _ignores;
    private readonly DirectoryAnswers<List<GitEntry>> _index;

    /// <summary>Each inventory asks for the same search.</summary>
    private readonly ConcurrentDictionary<(string, string?), string[]> _searches = [];

    /// <remarks>Use <see cref="GitSession.FindRepository"/>.</remarks>
    public GitRepository(string root, GitSession session)
    {
        Root = root;
        Session = session;
        _descriptions = new GitBatch(() => Start("cat-file", "--batch-check"), Failure);
        _contents = new GitBatch(() => Start("cat-file", "--batch"), Failure);
        _filters = new GitBatch(() => Start("check-attr", "--stdin", "-z", "filter"), Failure);
        // With the index, Git would go through all of its entries for each path.
        _ignores = new GitBatch(() => StartCheckIgnore("--non-matching", "--no-index"), Failure);
        _index = new(directory =>
        {
            var entries = new List<GitEntry>();
            ReadIndex(directory, entries.Add);
            return entries;
        });
    }

    /// <summary>The full path of the top of the work tree.</summary>
    public string Root { get; }

    /// <summary>The session that has opened it, and that also opens its submodules.</summary>
    public GitSession Session { get; }

    public bool IsShallow => Run("rev-parse", "--is-shallow-repository").Trim() == "true";

    /// <summary>Returns a path as Git names it: from <see cref="Root"/>, which itself is <c>.</c>.</summary>
    public string Relative(string path) => LocalPath.GetRelativePath(Root, path).TrimEnd('/');

    /// <summary>Returns Git's standard output. Paths among the arguments are from the root, and literal.</summary>
    public string Run(params string[] arguments) => Check(ExternalProgram.Run(Start(arguments), "")).Output;

    /// <summary>Like <see cref="Run"/>, for an output of one line, where the exit code 1 means "none".</summary>
    public string? Query(params string[] arguments)
    {
        var result = ExternalProgram.Run(Start(arguments), "");
        return result.ExitCode == 1 ? null : Check(result).Output.Trim();
    }

    /// <summary>Like <see cref="Run"/>, for the fields of an output with <c>-z</c>.</summary>
    public string[] RunForFields(params string[] arguments) =>
        Run(arguments).Split('\0', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The files, links and submodules of the index at or below a path.</summary>
    public IEnumerable<GitEntry> ListTracked(string path)
    {
        var relative = Relative(path);
        return _index.Get(relative).Where(entry => GitEntry.IsAtOrBelow(entry.Path, relative));
    }

    /// <summary>Like <see cref="ListTracked"/>, without keeping the list, which has 10 MB for 10,000 hosts.</summary>
    /// <param name="relative">From the root.</param>
    public void ReadIndex(string relative, Action<GitEntry> onEntry)
    {
        var start = Start("ls-files", "--stage", "-z", "--", relative);
        Check(ExternalProgram.Run(start, "", ReadEntries));

        void ReadEntries(Stream listing)
        {
            foreach (var line in listing.SplitAtNulls())
            {
                // Each line is "MODE NAME STAGE", a tab, and the path. The mode has six digits, and the stage one.
                var tab = line.IndexOf('\t', StringComparison.Ordinal);
                onEntry(new GitEntry(line[(tab + 1)..], GitEntry.ParseMode(line.AsSpan(0, 6)), line[7..(tab - 2)]));
            }
        }
    }

    /// <summary>The files at or below a path that <c>git add</c> would newly add, as paths from the root.</summary>
    public string[] ListUntracked(params IEnumerable<string> paths) =>
        RunForFields(["ls-files", "-z", "--others", "--exclude-standard", "--", .. paths.Select(Relative)]);

    /// <summary>For each of these paths that Git ignores, the pattern that says so. They needn't exist.</summary>
    /// <remarks>Git ignores no file that it tracks.</remarks>
    public List<IgnoreMatch> FindIgnored(IEnumerable<string> paths)
    {
        var start = StartCheckIgnore();
        var result = ExternalProgram.Run(start, string.Concat(paths.Select(path => $"./{Relative(path)}\0")));
        var matches = new List<IgnoreMatch>();
        foreach (var fields in result.ExitCode == 1 ? [] : Check(result).Output.Split('\0').Chunk(4))
        {
            // Git also lists the exceptions, which start with an exclamation mark.
            if (fields is [var file, var line, var pattern, var path] && !pattern.StartsWith('!'))
                matches.Add(new IgnoreMatch(path[2..], pattern, $"{file}:{line}"));
        }

        return matches;
    }

    /// <summary>Like <see cref="FindIgnored"/>, for one path, and also if Git tracks it.</summary>
    /// <param name="relative">From the root.</param>
    public IgnoreMatch? FindIgnorePattern(string relative)
    {
        var (file, line, pattern, _) = _ignores.Ask($"./{relative}\0", answer =>
            (answer.ReadField('\0'), answer.ReadField('\0'), answer.ReadField('\0'), answer.ReadField('\0'))
        );
        var isShared = Path.GetFileName(file) == ".gitignore" && !Path.IsPathRooted(file);
        return pattern is "" or ['!', ..] ? null : new(relative, pattern, $"{file}:{line}") { IsShared = isShared };
    }

    /// <summary>The text files of the index that match an extended regular expression, with their content.</summary>
    /// <param name="skipped">A pattern for paths from the root, in which <c>*</c> also matches slashes.</param>
    /// <param name="isWanted">Selects the paths whose content is read.</param>
    /// <returns>Paths from the root. It leaves out files that are larger than the limit.</returns>
    public IEnumerable<(string Path, string Text)> SearchTracked(
        string expression,
        string? skipped,
        Func<string, bool> isWanted,
        int maxBytes
    )
    {
        foreach (var path in _searches.GetOrAdd((expression, skipped), Search).Where(isWanted))
            if (FindObject($":0:{path}") is { } file && ReadStored(file.Hash, maxBytes) is { } bytes)
                yield return (path, Encoding.UTF8.GetString(bytes));
    }

    private string[] Search((string Expression, string? Skipped) search)
    {
        var (expression, skipped) = search;
        var start = Start("grep", "--cached", "--no-recurse-submodules", "--no-color", "-lzIE", "-e", expression, "--");
        start.ArgumentList.Remove("--literal-pathspecs");
        start.Environment["LC_ALL"] = "C";
        if (skipped is not null)
            start.ArgumentList.Add(":(exclude)" + skipped);
        var result = ExternalProgram.Run(start, "");
        var paths = result.ExitCode == 1 ? "" : Check(result).Output;
        return paths.Split('\0', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>The name of the filter that stores a file, such as <c>git-crypt</c>. Null if it has none.</summary>
    /// <remarks>The filter needn't be installed. Git then stores the file as it is.</remarks>
    /// <param name="relative">From the root. It needn't exist.</param>
    public string? FindFilter(string relative) =>
        _filters.Ask($"./{relative}\0", answer =>
        {
            string[] fields = [answer.ReadField('\0'), answer.ReadField('\0'), answer.ReadField('\0')];
            return fields[2] is "unspecified" or "unset" or "set" ? null : fields[2];
        });

    /// <summary>The name of the object that <c>git add</c> would store for each of these files.</summary>
    public string[] HashFiles(IEnumerable<string> files)
    {
        var input = string.Concat(files.Select(file => $"./{Relative(file)}\n"));
        var output = Check(ExternalProgram.Run(Start("hash-object", "--stdin-paths"), input)).Output;
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Finds an object without reading it. Null if there is none, or if a short hash is ambiguous.</summary>
    /// <param name="name">A hash, or a name such as <c>main^{commit}</c> or <c>HEAD:README.md</c>.</param>
    public GitObject? FindObject(string name)
    {
        // Git reads one name from each line.
        if (name.Any(char.IsControl))
            return null;
        var words = _descriptions.Ask(name + "\n", answer => answer.ReadField('\n')).Split(' ');
        return words is [var hash, _, var digits] && long.TryParse(digits, out var size) ? new(hash, size) : null;
    }

    /// <summary>Returns the bytes that Git stores. Null if there are more than the limit.</summary>
    public byte[]? ReadStored(string hash, int maxBytes)
    {
        var found = FindObject(hash) ?? throw Failure($"The object {hash} is missing.");
        if (found.Size > maxBytes)
            return null;
        return _contents.Ask(hash + "\n", answer =>
        {
            // Each answer is a line that describes the object, its content, and a line feed.
            if (answer.ReadField('\n').Split(' ') is not [_, _, _])
                throw Failure($"The object {hash} is damaged.");
            var bytes = new byte[found.Size];
            answer.ReadExactly(bytes);
            answer.ReadField('\n');
            return bytes;
        });
    }

    /// <summary>Returns a file as a checkout would write it, through its filter. Null if that is too large.</summary>
    public byte[]? ReadFiltered(GitEntry file, int maxBytes)
    {
        // Git holds both forms in memory. An encrypted or encoded file is a little larger than its content.
        if (FindObject(file.Hash)?.Size > 2L * maxBytes)
            return null;
        var start = Start("cat-file", "--filters", "--path=" + file.Path, file.Hash);
        var result = ExternalProgram.Run(start, "", maxBytes: maxBytes);
        return result.ExitCode == ExternalProgram.TooMuchOutput ? null : Check(result).Bytes;
    }

    /// <summary>The current commit, with <c>-dirty</c> if files differ from it. Null before the first one.</summary>
    /// <param name="ignoredName">Files with this name don't count.</param>
    public string? DescribeHead(string ignoredName)
    {
        if (FindObject("HEAD^{commit}") is not { } head)
            return null;
        var changes = RunForFields("status", "--porcelain", "-z", "--untracked-files=all", "--no-renames");
        // Each change is two letters, a space, and the path.
        return head.Hash + (changes.Any(change => Path.GetFileName(change[3..]) != ignoredName) ? "-dirty" : "");
    }

    /// <summary>Ends its processes. The session does that for all callers.</summary>
    public void Dispose()
    {
        _descriptions.Dispose();
        _contents.Dispose();
        _filters.Dispose();
        _ignores.Dispose();
    }

    private ProcessStartInfo StartCheckIgnore(params string[] options)
    {
        var start = Start(["check-ignore", "--verbose", "-z", "--stdin", .. options]);
        // This command refuses the option, and takes its paths literally anyway.
        start.ArgumentList.Remove("--literal-pathspecs");
        return start;
    }

    private ProcessStartInfo Start(params string[] arguments)
    {
        string[] options = ["-C", Root, "--no-optional-locks", "--literal-pathspecs"];
        var start = new ProcessStartInfo("git", [.. options, .. arguments]);
        // A batch waits for each answer.
        start.Environment.Remove("GIT_FLUSH");
        if (Root != LinkPolicy.WorkTreeOf("."))
            Array.ForEach(HookVariables, name => start.Environment.Remove(name));
        return start;
    }

    private ExternalProgram.Result Check(ExternalProgram.Result result) =>
        result.ExitCode == 0 ? result : throw Failure(result.Error);

    private InputException Failure(string error) =>
        new($"Git can't read the repository {Root}: {error.Trim().Split('\n')[0]}");
}

/// <summary>An object of Git's database.</summary>
/// <param name="Size">In bytes, as stored.</param>
internal sealed record GitObject(string Hash, long Size);

/// <summary>A path that Git ignores.</summary>
/// <param name="Path">From the root of the repository.</param>
/// <param name="Position">The pattern's file and line.</param>
internal sealed record IgnoreMatch(string Path, string Pattern, string Position)
{
    /// <summary>Whether the pattern is in a <c>.gitignore</c> of the work tree. Others differ between clones.</summary>
    public bool IsShared { get; init; }
}
