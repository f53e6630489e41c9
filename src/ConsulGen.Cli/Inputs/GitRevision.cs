using System.Diagnostics;
using System.IO.Enumeration;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads inventories from a commit, with the files that they name. It follows links inside the repository. Every method
/// throws <see cref="InputException"/> if Git can't answer, so that a missing file always means a new inventory.
/// </summary>
internal sealed class GitRevision(string revision)
{
    private readonly Dictionary<string, string> _commits = [];

    /// <returns>Null if the commit has no such file or directory.</returns>
    public Compilation? Compile(string path)
    {
        if (Read(path) is not var (isDirectory, bytes))
            return null;
        List<string> files = isDirectory ? [.. List(path).Select(f => Path.Join(path, f))] : [];
        List<SourceText> sources = isDirectory
            ? [.. files.Where(InventoryInput.IsPartOfDirectory).Select(ReadFile)]
            : [ToSource(path, bytes)];
        if (sources.Count == 0)
            return null;
        var name = isDirectory
            ? Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
            : Path.GetFileNameWithoutExtension(path);
        var input = new InventoryFiles(sources, name, (file, _) => ReadReferenced(file, RootOf(path)))
        {
            JsonFiles = InventoryInput.JsonFilesAmong(files),
        };
        return InventoryCompiler.Compile(input);
    }

    /// <summary>The start of the commit's hash, in the repository of a path that was compiled.</summary>
    public string Abbreviate(string path) => _commits[RootOf(path)][..7];

    /// <summary>The current commit at a path, with <c>-dirty</c> if files differ from it. Null without one.</summary>
    public static string? DescribeHead(string path)
    {
        const string Head = "# branch.oid ";
        if (LinkPolicy.WorkTreeOf(path) is not { } root)
            return null;
        string[] arguments = ["-C", root, "--no-optional-locks", "status", "--porcelain=v2", "--branch"];
        var lines = ExternalProgram.Run(new ProcessStartInfo("git", arguments), "").Output.TrimEnd().Split('\n');
        if (!lines[0].StartsWith(Head, StringComparison.Ordinal) || lines[0] == Head + "(initial)")
            return null;
        return lines[0][Head.Length..] + (lines.All(line => line.StartsWith('#')) ? "" : "-dirty");
    }

    public static bool IsPattern(string path) => path.AsSpan().ContainsAny('*', '?');

    /// <summary>The paths in the commit or on disk that match a pattern with <c>*</c> and <c>?</c>.</summary>
    public IEnumerable<string> Expand(string pattern)
    {
        if (!IsPattern(pattern))
            return [pattern];
        var own = Path.GetFileName(pattern);
        return from parent in Expand(Path.GetDirectoryName(pattern) ?? "")
               let directory = parent.Length == 0 ? "." : parent
               let onDisk = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : []
               from name in onDisk.Select(f => Path.GetFileName(f)).Union(List(directory)).Order(StringComparer.Ordinal)
               where !name.StartsWith('.') && FileSystemName.MatchesSimpleExpression(own, name, ignoreCase: false)
               select Path.Join(parent, name);
    }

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

    private SourceText ToSource(string path, byte[] bytes) =>
        bytes.Length > Limits.Bytes
            ? throw InputFile.TooLarge($"{revision}:{path}", Limits.Bytes)
            : new SourceText($"{revision}:{path}", InputFile.Decode($"{revision}:{path}", bytes)) { Location = path };

    /// <summary>The names in a directory. Empty if it isn't one.</summary>
    private string[] List(string path) =>
        Find(path).Header is [var id, "tree", _]
            ? Git(path, "", "ls-tree", "-z", "--full-tree", "--name-only", id).Output.Split('\0')[..^1]
            : [];

    /// <returns>Null if the path didn't exist.</returns>
    private (bool IsDirectory, byte[] Bytes)? Read(string path)
    {
        var (header, bytes) = Find(path);
        if (header is [_, "blob" or "tree", _])
            return (header[1] == "tree", bytes);
        // A link that leads nowhere, a submodule, or an object that a partial clone lacks.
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
        if (!_commits.TryGetValue(root, out var commit))
            _commits[root] = commit = FindCommit(path);
        var relative = Path.GetRelativePath(root, path).Replace('\\', '/').TrimEnd('/');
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

    private string FindCommit(string path)
    {
        string[] arguments = ["rev-parse", "--quiet", "--verify", "--end-of-options", revision + "^{commit}"];
        var result = ExternalProgram.Run(new ProcessStartInfo("git", ["-C", RootOf(path), .. arguments]), "");
        if (result.ExitCode != 1)
            return Check(result, path).Output.Trim();
        var remotes = Git(path, "", "remote").Output.Split('\n');
        var advice =
            revision.Split('/', 2) is [var remote, var branch] && remotes.Append("origin").Contains(remote)
                ? $"Run `{Shell.Line("git", "fetch", remote, branch)}`."
                : "Check its name, or fetch it. A shallow clone lacks older commits.";
        throw new InputException($"There is no revision {revision}. {advice}");
    }

    private string RootOf(string path) =>
        LinkPolicy.WorkTreeOf(path) ?? throw Unreadable(path, "It is not in a Git repository.");

    private ExternalProgram.Result Git(string path, string input, params string[] arguments) =>
        Check(ExternalProgram.Run(new ProcessStartInfo("git", ["-C", RootOf(path), .. arguments]), input), path);

    private ExternalProgram.Result Check(ExternalProgram.Result result, string path) =>
        result.ExitCode == 0 ? result : throw Unreadable(path, "Git says: " + result.Error.Split('\n')[0]);

    private InputException Unreadable(string path, string reason) => new($"Can't read {path} in {revision}. {reason}");
}
