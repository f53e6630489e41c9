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

    /// <summary><c>FILE: RULE: KEY</c>, which depends neither on line numbers nor on the wording.</summary>
    public string Identify(Finding finding, Compilation compilation) =>
        FormatPrefix(finding) + FindKey(finding.Span, compilation);

    /// <summary><c>FILE: RULE: </c>, with which each text starts.</summary>
    public string FormatPrefix(Finding finding) => $"{ToRelativePath(finding.Span.Path)}: {finding.Rule}: ";

    private string FindKey(SourceSpan span, Compilation compilation)
    {
        if (span.Source is not { } file)
            return "";
        if (_subjects.GetOrAdd(compilation.YamlFiles, _ => new(compilation)).FindKeys(span) is not { } keys)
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
