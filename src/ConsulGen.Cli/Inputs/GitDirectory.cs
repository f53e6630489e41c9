using System.Security.Cryptography;
using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>The files below a directory of a commit. It reads them by object names, and follows no link.</summary>
internal sealed class GitDirectory : ICommittedBundle
{
    /// <summary>The most that one call of <see cref="Read"/> returns, in bytes.</summary>
    private const long MaxBytes = 64 * 1024 * 1024;

    private const int ModeDigits = 6;
    private const int BufferSize = 16 * 1024;

    // Each thread keeps its own, because creating one takes longer than hashing a small file.
    private static readonly ThreadLocal<IncrementalHash> Sha1 = CreateForEachThread(HashAlgorithmName.SHA1);
    private static readonly ThreadLocal<IncrementalHash> Sha256 = CreateForEachThread(HashAlgorithmName.SHA256);

    /// <summary>The object name of each file by its path. Null for a link or a submodule.</summary>
    private readonly Dictionary<SplitPath, string?> _objects = [];

    /// <summary>Each object name and each part of a path once, because hosts share most of them.</summary>
    private readonly HashSet<string> _names = [];

    private readonly GitRunner _runGit;
    private readonly int _prefixLength;

    /// <param name="directory">From the root of the repository, which is <c>.</c>. It needn't exist.</param>
    /// <param name="runGit">Is called on several threads.</param>
    public GitDirectory(string commit, string directory, GitRunner runGit)
    {
        _runGit = runGit;
        _prefixLength = directory == "." ? 0 : directory.Length + 1;

        // `git ls-tree -r` would read an object for each directory, which takes seconds for a large bundle. The index
        // is one file, and Git skips equal directories when it compares that with a commit.
        string[] diff = ["diff-index", "--cached", "--no-renames", "--ignore-submodules=none", "-z", commit];
        var comparing = Task.Run(() => runGit(["--literal-pathspecs", .. diff, "--", directory + "/"]));
        runGit(["--literal-pathspecs", "ls-files", "--stage", "-z", "--", directory + "/"], readOutput: ReadIndex);

        using var changes = new MemoryStream(comparing.GetAwaiter().GetResult());
        // Each change is ":OLD_MODE NEW_MODE OLD_NAME NEW_NAME STATUS", and then the path.
        foreach (var change in SplitAtNulls(changes).Chunk(2))
            if (change is [var head, var path] && head.Split(':', ' ') is ["", var oldMode, _, var oldName, ..])
                SetEntry(path, oldMode, oldName);
    }

    /// <summary>Returns the standard output of Git, unless <paramref name="readOutput"/> has read it.</summary>
    /// <exception cref="InputException">Git has failed.</exception>
    public delegate byte[] GitRunner(string[] arguments, string input = "", Action<Stream>? readOutput = null);

    public IEnumerable<string> Paths => _objects.Keys.Select(path => path.Host + path.Rest);

    /// <summary>Whether the commit has a file, a link or a submodule at this path.</summary>
    public bool Has(string path) => _objects.ContainsKey(SplitPath.Parse(path));

    public bool Contains(BundleFile file) =>
        FindObject(file.Path) is { } name && name == ComputeObjectName(file.Content.Bytes, name.Length);

    public Dictionary<string, string> Read(IEnumerable<string> paths)
    {
        var wanted = paths.Where(path => FindObject(path) is not null).ToLookup(path => FindObject(path)!);
        var texts = new Dictionary<string, string>();
        if (wanted.Count == 0)
            return texts;
        var objects = SelectWithinLimit(wanted.Select(pathsOfObject => pathsOfObject.Key));
        var answers = _runGit(["cat-file", "--batch"], JoinLines(objects.Select(blob => blob.Name)));
        var position = 0;
        foreach (var (name, size) in objects)
        {
            // Each answer is a line that describes the object, its content, and a line feed.
            position = Array.IndexOf(answers, (byte)'\n', position) + 1;
            var text = Encoding.UTF8.GetString(answers, position, size);
            position += size + 1;
            foreach (var path in wanted[name])
                texts[path] = text;
        }

        return texts;
    }

    private string? FindObject(string path) => _objects.GetValueOrDefault(SplitPath.Parse(path));

    private static IEnumerable<string> SplitAtNulls(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8, false, BufferSize, leaveOpen: true);
        var buffer = new char[BufferSize];
        var unfinished = "";
        while (reader.Read(buffer) is > 0 and var count)
        {
            var fields = string.Concat(unfinished, buffer.AsSpan(0, count)).Split('\0');
            unfinished = fields[^1];
            foreach (var field in fields[..^1])
                yield return field;
        }
    }

    /// <param name="listing">The output of <c>git ls-files --stage -z</c>, which has 10 MB for 10,000 hosts.</param>
    private void ReadIndex(Stream listing)
    {
        foreach (var line in SplitAtNulls(listing))
        {
            // Each line is "MODE NAME STAGE", a tab, and the path. The stage is one digit.
            var tab = line.IndexOf('\t', StringComparison.Ordinal);
            var name = line.AsSpan((ModeDigits + 1)..(tab - 2));
            SetEntry(line.AsSpan(tab + 1), line.AsSpan(0, ModeDigits), name);
        }
    }

    /// <param name="path">From the root of the repository.</param>
    /// <param name="mode">In octal. It is zero if the commit lacks the path.</param>
    private void SetEntry(ReadOnlySpan<char> path, ReadOnlySpan<char> mode, ReadOnlySpan<char> name)
    {
        if (path.Length <= _prefixLength)
            return;
        var (host, rest) = SplitPath.Parse(path[_prefixLength..]);
        var relative = new SplitPath(Intern(host), Intern(rest));
        if (mode is "000000")
            _objects.Remove(relative);
        else
            _objects[relative] = mode is "100644" or "100755" ? Intern(name) : null;
    }

    private string Intern(ReadOnlySpan<char> name)
    {
        if (_names.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var known))
            return known;
        var added = name.ToString();
        _names.Add(added);
        return added;
    }

    private static string JoinLines(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    /// <summary>As <c>git hash-object</c> does. A repository uses either SHA-1 or SHA-256.</summary>
    private static string ComputeObjectName(ReadOnlySpan<byte> content, int digits)
    {
        var hash = digits == 2 * SHA1.HashSizeInBytes ? Sha1.Value! : Sha256.Value!;
        hash.AppendData(Encoding.ASCII.GetBytes($"blob {content.Length}\0"));
        hash.AppendData(content);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static ThreadLocal<IncrementalHash> CreateForEachThread(HashAlgorithmName algorithm) =>
        new(() => IncrementalHash.CreateHash(algorithm));

    private List<(string Name, int Size)> SelectWithinLimit(IEnumerable<string> names)
    {
        var selected = new List<(string Name, int Size)>();
        var remaining = MaxBytes;
        var answers = Encoding.UTF8.GetString(_runGit(["cat-file", "--batch-check"], JoinLines(names)));
        foreach (var line in answers.Split('\n'))
        {
            if (line.Split(' ') is not [var name, "blob", var digits] || !int.TryParse(digits, out var size))
                continue;
            if (size > remaining)
                continue;
            selected.Add((name, size));
            remaining -= size;
        }

        return selected;
    }

    /// <summary>A path, split before <c>/rootfs/</c> so that hosts can share the rest of it.</summary>
    private readonly record struct SplitPath(string Host, string Rest)
    {
        public static SplitPath Parse(ReadOnlySpan<char> path)
        {
            var end = Math.Max(0, path.IndexOf("/rootfs/", StringComparison.Ordinal));
            return new(path[..end].ToString(), path[end..].ToString());
        }
    }
}
