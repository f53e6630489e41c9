using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Findings that existed when a repository started to use ConsulGen. Lint hides them and reports only new ones.
/// </summary>
internal sealed class Baseline
{
    public const int OwnFormat = 4;

    /// <summary>Its entries have no subject, and each stands for a whole finding.</summary>
    private const int FormatWithKeys = 3;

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
        // An entry for the limit of findings would hide that a report is incomplete.
        var left = _counts
            .Where(entry => !entry.Key.Contains($": {Limits.Rule}: ", StringComparison.Ordinal))
            .ToDictionary();
        var shown =
            _format == FormatWithMessages
                ? new MessageMatcher(left, _keys).Apply(compilations)
                : [.. compilations.Select(RemoveKnown)];
        return (shown, left.Values.Sum(count => (long)count));

        Compilation RemoveKnown(Compilation c) =>
            c with { Findings = [.. c.Findings.Select(finding => KeepUnknown(finding, c)).OfType<Finding>()] };

        Finding? KeepUnknown(Finding finding, Compilation c)
        {
            if (_format == FormatWithKeys)
                return TryConsume(left, _keys.IdentifyByKey(finding, c)) ? null : finding;
            var known = _keys.List(finding, c).Where(key => TryConsume(left, key)).ToHashSet();
            return finding.KeepFacts(fact => !known.Contains(_keys.Identify(finding, fact, c)));
        }
    }

    /// <exception cref="InputException">The file cannot be written, or a report is incomplete.</exception>
    public static void Write(string path, IReadOnlyList<Compilation> compilations)
    {
        if (compilations.SelectMany(c => c.Findings).Any(finding => finding.Rule == Limits.Rule))
            throw new InputException(
                $"There are more than {Limits.Count(Limits.Findings)} findings, so a baseline can't record all. Fix "
                    + "the most frequent one first, or add its rule to `lint.ignore`. Nothing was written."
            );
        var keys = new BaselineKeys(path);
        var counts = compilations
            .SelectMany(c => c.Findings.SelectMany(finding => keys.List(finding, c)))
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
