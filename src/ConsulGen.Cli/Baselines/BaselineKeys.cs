using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Gives the texts that identify findings in a baseline.</summary>
/// <param name="baselinePath">Paths are relative to its directory, so it doesn't matter where a run starts.</param>
internal sealed partial class BaselineKeys(string baselinePath)
{
    private readonly string _directory = LinkPolicy.NameOf(
        Path.GetDirectoryName(Path.GetFullPath(baselinePath)) ?? "."
    );

    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<ImmutableArray<SourceText>, FindingSubjects> _subjects = [];
    private readonly Dictionary<ImmutableArray<SourceText>, MaskedSource> _sources = [];

    /// <summary>The texts for all facts of a finding. Hosts that inherit one line share a text.</summary>
    public IEnumerable<string> List(Finding finding, Compilation compilation) =>
        finding.Facts.Select(fact => Identify(finding, fact, compilation)).Distinct();

    /// <summary>
    /// <c>FILE: RULE: KEY: SUBJECT</c>, which depends neither on line numbers nor on the wording. The subject has the
    /// condition, the objects, the name at the position, and the host if the value is its own. It can be missing.
    /// </summary>
    public string Identify(Finding finding, Fact fact, Compilation compilation)
    {
        var subjects = GetSubjects(compilation);
        var key = FindKey(fact.Span, subjects);
        var name = subjects.FindName(fact.Span);
        // A baseline goes to Git, so it has only what a report would show.
        var line = _sources.GetOrAdd(compilation.YamlFiles, _ => new(compilation)).Line(fact.Span);
        // A command can have a password in any of its words.
        var isShown = name != key && name is not ("true" or "false") && !name.Any(char.IsWhiteSpace)
            && line?.Contains(name, StringComparison.Ordinal) is true;
        string?[] words =
        [
            finding.Condition,
            .. finding.Subject.Objects.Select(named => named.Name),
            isShown && !SecretSearch.Contains(line!) ? name.Truncate() : null,
            subjects.IsOwn(fact) ? $"on {fact.Host}" : null,
        ];
        var subject = string.Join(' ', words.Where(word => word is [_, ..]).Distinct());
        return FormatPrefix(finding.Rule, fact.Span) + (subject == "" ? key : $"{key}: {subject}");
    }

    /// <summary><c>FILE: RULE: KEY</c>, as format 3 has it.</summary>
    public string IdentifyByKey(Finding finding, Compilation compilation) =>
        FormatPrefix(finding) + FindKey(finding.Span, GetSubjects(compilation));

    /// <summary><c>FILE: RULE: </c>, with which each text starts.</summary>
    public string FormatPrefix(Finding finding) => FormatPrefix(finding.Rule, finding.Span);

    private string FormatPrefix(string rule, SourceSpan span) => $"{ToRelativePath(span.Path)}: {rule}: ";

    private FindingSubjects GetSubjects(Compilation input) => _subjects.GetOrAdd(input.YamlFiles, _ => new(input));

    private static string FindKey(SourceSpan span, FindingSubjects subjects)
    {
        if (span.Source is not { } file)
            return "";
        if (subjects.FindKeys(span) is not { } keys)
            return KeyOfLine().Match(file.Line(span.Line)).Groups["key"].Value;
        // A range of hosts stays the same key when it grows.
        return Range().Replace(string.Join('.', keys), "[*]");
    }

    /// <summary>Something that isn't a file, such as standard input, keeps its name.</summary>
    private string ToRelativePath(string path) =>
        _files.GetOrAdd(path, _ =>
            File.Exists(path) && InputFile.IsFile(path)
                ? LocalPath.GetRelativePath(_directory, LinkPolicy.NameOf(path))
                : path
        );

    [GeneratedRegex("""^[\s{"]*(?<key>[\w.-]+)"?\s*[=:{]""", RegexOptions.CultureInvariant)]
    private static partial Regex KeyOfLine();

    [GeneratedRegex(@"\[\w+(:\w+)+\]", RegexOptions.CultureInvariant)]
    private static partial Regex Range();
}
