namespace ConsulGen.Cli;

/// <summary>
/// Findings that existed when a repository started to use ConsulGen. Lint hides them and reports only new ones.
/// </summary>
internal sealed class Baseline
{
    public const int OwnFormat = 3;

    /// <summary>The oldest format. <see cref="MessageMatcher"/> explains its entries.</summary>
    private const int FormatWithMessages = 2;

    /// <summary>Enough for several hundred thousand findings.</summary>
    private const int MaxBytes = 64 * 1024 * 1024;

    private readonly int _format;
    private readonly BaselineKeys _keys;
    private readonly ImmutableSortedDictionary<string, int> _counts;

    private Baseline(string path, int format, ImmutableSortedDictionary<string, int> counts)
    {
        _format = format;
        _keys = new BaselineKeys(path);
        _counts = counts;
    }

    /// <exception cref="InputException">The file can't be read, or isn't a baseline.</exception>
    public static Baseline Read(string path)
    {
        try
        {
            using var document = JsonDocument.Parse(InputFile.ReadText(path, MaxBytes).Text);
            var format = document.RootElement.GetProperty("format").GetInt32();
            if (format is < FormatWithMessages or > OwnFormat)
                throw new InputException(
                    $"{path} has the format of another ConsulGen version. Create it again with --write-baseline."
                );
            var findings = document.RootElement.GetProperty("findings").EnumerateObject();
            var counts = findings.ToImmutableSortedDictionary(f => f.Name, ReadCount, StringComparer.Ordinal);
            return new Baseline(path, format, counts);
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
        var shown =
            _format == FormatWithMessages
                ? new MessageMatcher(left, _keys).Apply(compilations)
                : [.. compilations.Select(RemoveKnown)];
        return (shown, left.Values.Sum(count => (long)count));

        Compilation RemoveKnown(Compilation c) =>
            c with
            {
                Findings = c.Findings.RemoveAll(finding => TryConsume(left, _keys.Identify(finding, c))),
            };
    }

    /// <exception cref="InputException">The file cannot be written.</exception>
    public static void Write(string path, IEnumerable<Compilation> compilations)
    {
        var keys = new BaselineKeys(path);
        var counts = compilations
            .SelectMany(c => c.Findings.Select(finding => keys.Identify(finding, c)))
            .CountBy(key => key)
            .OrderBy(count => count.Key, StringComparer.Ordinal);
        var findings = new JsonObject(counts.Select(c => KeyValuePair.Create(c.Key, (JsonNode?)c.Value)));
        try
        {
            LinkPolicy.CheckToWrite(path);
            using var text = new StringWriter();
            JsonText.Write(text, new JsonObject { ["format"] = OwnFormat, ["findings"] = findings });
            FileContent.WriteText(path, text.ToString());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't write {path}: {e.Message}");
        }
    }

    /// <summary>Lets an entry hide one more finding. False if it has none left.</summary>
    public static bool TryConsume(Dictionary<string, int> left, string key)
    {
        if (left.GetValueOrDefault(key) == 0)
            return false;
        left[key]--;
        return true;
    }
}
