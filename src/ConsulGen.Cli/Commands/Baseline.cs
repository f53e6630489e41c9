using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>
/// Findings that existed when a repository started to use ConsulGen. Lint hides them and reports only new ones. A
/// finding is identified by rule, file and message, because line numbers change. Paths are relative to the baseline's
/// directory, so that it doesn't matter where a run starts.
/// </summary>
internal sealed partial class Baseline
{
    private const int FormatVersion = 2;

    /// <summary>Enough for several hundred thousand findings.</summary>
    private const int MaxBytes = 64 * 1024 * 1024;

    private readonly string _path;
    private readonly string _directory;
    private readonly ImmutableSortedDictionary<string, int> _counts;
    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);

    private Baseline(string path, ImmutableSortedDictionary<string, int> counts)
    {
        _path = path;
        _counts = counts;
        _directory = LinkPolicy.NameOf(Path.GetDirectoryName(Path.GetFullPath(path)) ?? ".");
    }

    /// <param name="path">The baseline's file, which doesn't need to exist yet.</param>
    public Baseline(string path, IEnumerable<Finding> findings)
        : this(path, ImmutableSortedDictionary<string, int>.Empty) =>
        _counts = findings
            .GroupBy(Key, StringComparer.Ordinal)
            .ToImmutableSortedDictionary(g => g.Key, g => g.Count(), StringComparer.Ordinal);

    /// <exception cref="InputException">The file can't be read, or isn't a baseline.</exception>
    public static Baseline Read(string path)
    {
        try
        {
            using var document = JsonDocument.Parse(
                Encoding.UTF8.GetString(InputFile.Read(path, MaxBytes)).TrimStart('\ufeff')
            );
            if (document.RootElement.GetProperty("format").GetInt32() != FormatVersion)
                throw new InputException(
                    $"{path} has the format of another ConsulGen version. Create it again with --write-baseline."
                );
            var findings = document.RootElement.GetProperty("findings").EnumerateObject();
            var counts = findings.ToImmutableSortedDictionary(f => f.Name, ReadCount, StringComparer.Ordinal);
            return new Baseline(path, counts);
        }
        catch (Exception e) when (MeansWrongContent(e))
        {
            throw new InputException($"{path} is not a baseline. Create one with --write-baseline.");
        }
    }

    private static int ReadCount(JsonProperty finding)
    {
        var count = finding.Value.GetInt32();
        return count > 0 ? count : throw new FormatException();
    }

    private static bool MeansWrongContent(Exception e) =>
        e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException or ArgumentException;

    /// <summary>
    /// The compilations without the findings in the baseline, and how many findings of the baseline no longer exist.
    /// </summary>
    public (IReadOnlyList<Compilation> Compilations, long Gone) Apply(IReadOnlyList<Compilation> compilations)
    {
        var left = _counts.ToDictionary(StringComparer.Ordinal);
        var shown = compilations
            .Select(c => c with { Findings = [.. c.Findings.Where(f => !TryConsume(left, Key(f)))] })
            .ToList();
        return (shown, left.Values.Sum(count => (long)count));
    }

    /// <exception cref="InputException">The file cannot be written.</exception>
    public void Write()
    {
        try
        {
            LinkPolicy.CheckToWrite(_path);
            using var file = new StreamWriter(_path);
            var findings = new JsonObject(_counts.Select(c => KeyValuePair.Create(c.Key, (JsonNode?)c.Value)));
            JsonText.Write(file, new JsonObject { ["format"] = FormatVersion, ["findings"] = findings });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't write {_path}: {e.Message}");
        }
    }

    private static bool TryConsume(Dictionary<string, int> left, string key)
    {
        if (left.GetValueOrDefault(key) == 0)
            return false;
        left[key]--;
        return true;
    }

    /// <summary>Returns the text that identifies a finding in the baseline.</summary>
    private string Key(Finding finding)
    {
        var path = finding.Span.Path;
        var directory = path[..(path.LastIndexOf('/') + 1)];
        // A message can name a position in another file of this directory. Remove the directory from it.
        var message =
            directory.Length == 0
                ? finding.Message
                : Regex.Replace(finding.Message, Regex.Escape(directory) + "(?=[^/:]+:[0-9]+:[0-9]+)", "");
        // Positions in a message ("already used at line 9") change as lines do, so an asterisk replaces them.
        return $"{ToRelativePath(path)}: {finding.Rule}: {Position().Replace(message, "*")}";
    }

    /// <summary>Something that isn't a file, such as standard input, keeps its name.</summary>
    private string ToRelativePath(string path) =>
        _files.GetOrAdd(path, _ =>
            File.Exists(path) && InputFile.IsFile(path)
                ? LocalPath.GetRelativePath(_directory, LinkPolicy.NameOf(path))
                : path
        );

    [GeneratedRegex("[0-9]+:[0-9]+|line [0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Position();
}
