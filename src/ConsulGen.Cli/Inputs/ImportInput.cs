using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads the files that <c>import</c> gets, and those in its directories at any depth. It skips hidden files and links
/// that aren't named themselves.
/// </summary>
internal sealed class ImportInput
{
    private const int MaxFiles = 200_000;

    /// <summary>The limit for all files together.</summary>
    private const long MaxBytes = 256L * 1024 * 1024;

    private const int MaxBytesOfOtherFile = 64 * 1024;

    /// <summary>The largest number of nested directories.</summary>
    private const int MaxDepth = 40;

    private static readonly string[] Endings = [".conf", ".env", ".hcl", ".ini", ".json", ".service"];

    private readonly List<SourceText> _files = [];
    private readonly OrderedDictionary<string, string> _unread = [];

    /// <summary>The files to read, each with whether an argument names it. Their sizes are known before.</summary>
    private readonly List<(string Path, bool IsNamed)> _waiting = [];

    private readonly List<string> _ignored = [];

    /// <summary>The full paths of the files and directories that were read. Arguments can overlap.</summary>
    private readonly HashSet<string> _visited = new(StringComparer.Ordinal);

    private long _bytes;

    private ImportInput() { }

    /// <summary>Each file once, with the path of the first argument that leads to it.</summary>
    public IReadOnlyList<SourceText> Files => _files;

    /// <summary>The reason for each path in a directory that can't be read, as a sentence that names it.</summary>
    public IReadOnlyDictionary<string, string> Unread => _unread;

    /// <summary>Files such as <c>web.json.new</c>, which are beside configuration files, and were not read.</summary>
    public IReadOnlyList<string> Ignored => _ignored;

    /// <exception cref="InputException">A path can't be read, or there is too much.</exception>
    public static ImportInput From(IEnumerable<string> paths)
    {
        var input = new ImportInput();
        foreach (var path in paths.Select(Clean))
        {
            LinkPolicy.Check(path);
            if (Directory.Exists(path))
                input.AddDirectory(path, 0);
            else
                input.Add(path, isNamed: true);
        }

        input.ReadAll();
        input._ignored.RemoveAll(path => input._visited.Contains(Path.GetFullPath(path)));
        return input;
    }

    /// <summary>With the paths below the directory, so that messages don't name a temporary one.</summary>
    public static ImportInput FromDirectory(string directory)
    {
        var input = From([directory]);
        for (var i = 0; i < input._files.Count; i++)
            input._files[i] = Shorten(input._files[i]);
        return input;

        SourceText Shorten(SourceText file) =>
            new(file.Path[(directory.Length + 1)..], file.Text) { MarkedEncoding = file.MarkedEncoding };
    }

    private static string Clean(string path)
    {
        if (path.Length == 0)
            throw new InputException("The name of a file or directory is empty.");
        var clean = LocalPath.WithSlashes(path).TrimEnd('/');
        while (clean.StartsWith("./", StringComparison.Ordinal))
            clean = clean[2..];
        return clean.Length == 0 ? path : clean;
    }

    /// <param name="isCollected">Whether it belongs to a collected host, whose files all count.</param>
    private void AddDirectory(string directory, int depth, bool isCollected = false)
    {
        if (depth > MaxDepth)
            throw new InputException($"{directory} is {depth} levels deep. Name the directories of the agents.");
        if (!_visited.Add(Path.GetFullPath(directory)))
            return;
        FileSystemInfo[] entries;
        try
        {
            entries = new DirectoryInfo(directory).GetFileSystemInfos();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _unread[directory] = $"Can't read {directory}: {e.Message}";
            return;
        }

        isCollected |= Array.Exists(entries, e => e.Name == CollectedHost.FactsFile);
        // In a configuration directory, Consul reads hidden files too, so they aren't skipped there.
        var isConfigDirectory =
            Path.GetExtension(Path.GetFullPath(directory)) == ".d"
            || directory.Contains("etc/consul", StringComparison.Ordinal);
        var hasConfigFiles = Array.Exists(entries, e => AgentCommand.IsConfigFile(e.Name));
        var listed = entries.Where(entry => isCollected || !IsHidden(entry.Name) || IsReadByConsul(entry.Name));
        foreach (var entry in listed.OrderBy(e => e.Name, StringComparer.Ordinal))
        {
            var path = directory == "." ? entry.Name : $"{directory.TrimEnd('/')}/{entry.Name}";
            if (entry.Attributes.HasFlag(FileAttributes.ReparsePoint) && entry.LinkTarget is not null)
                _unread[path] = $"Skipped {path}, because it is a link. Name its target instead.";
            else if (entry is DirectoryInfo)
                AddDirectory(path, depth + 1, isCollected);
            else if (isCollected || Endings.Contains(entry.Extension, StringComparer.OrdinalIgnoreCase))
                Add(path, isNamed: false);
            else if (entry is FileInfo file && IsAboutAgents(path, file))
                Add(path, isNamed: false);
            else if (entry.Extension is not (".crt" or ".key" or ".md" or ".pem") && hasConfigFiles)
                _ignored.Add(path);
        }

        static bool IsHidden(string name) => name.StartsWith('.') || DesktopFile.Matches(name);

        bool IsReadByConsul(string name) => isConfigDirectory && AgentCommand.IsConfigFile(name);
    }

    /// <summary>
    /// Whether a file of another type mentions Consul, such as /etc/default/consul, an init script or a Puppet
    /// manifest.
    /// </summary>
    private static bool IsAboutAgents(string path, FileInfo file)
    {
        if (file.Extension.ToLowerInvariant() is ".md" or ".adoc" or ".rst" or ".html" or ".log" or ".key" or ".pem")
            return false;
        // Large files are no configuration, and neither are pipes.
        if (file.Length > MaxBytesOfOtherFile || !InputFile.IsFile(path))
            return false;
        try
        {
            // Bytes that aren't UTF-8 don't hide the words. They are reported when the file is read.
            var text = File.ReadAllText(path);
            return !text.Contains('\0', StringComparison.Ordinal)
                && ($"{path} {text}".Contains("consul", StringComparison.Ordinal) || ImportResult.MentionsAgent(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return file.Name.Contains("consul", StringComparison.Ordinal);
        }
    }

    private void Add(string path, bool isNamed)
    {
        if (!_visited.Add(Path.GetFullPath(path)))
            return;
        _waiting.Add((path, isNamed));
        // A file above its own limit isn't read at all.
        if (new FileInfo(path) is { Exists: true, Length: <= Limits.Bytes and var length })
            _bytes += length;
        if (_waiting.Count > MaxFiles || _bytes > MaxBytes)
            throw new InputException(
                $"More than {MaxFiles} files or {MaxBytes / 1024 / 1024} MB. Name only the directories of agents."
            );
    }

    private void ReadAll()
    {
        var results = new FileResult[_waiting.Count];
        ParallelWork.For(results.Length, i => results[i] = Read(_waiting[i].Path, _waiting[i].IsNamed));
        foreach (var (result, (path, _)) in results.Zip(_waiting))
            if (result.Text is { } text)
                _files.Add(text);
            else
                _unread[path] = result.Problem;
    }

    private static FileResult Read(string path, bool isNamed)
    {
        try
        {
            // The search of a directory follows no link.
            return new(InputFile.ReadText(path, Limits.Bytes, isLinkChecked: !isNamed));
        }
        catch (InputException e) when (!isNamed)
        {
            return new(null, e.Message);
        }
    }
}
