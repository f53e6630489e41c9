using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Text for people: position, severity, rule and message, the marked source line, and the help.</summary>
internal sealed class TextFormat(bool color) : IFindingsFormat
{
    private readonly LocationText _text = new(color);

    /// <summary>Leaves out infos, as for <c>--quiet</c>.</summary>
    public bool HidesInfos { get; init; }

    /// <summary>Errors come last, where a terminal still shows them.</summary>
    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output)
    {
        var shown = new List<(Finding Finding, MaskedSource Source)>();
        foreach (var compilation in compilations.Where(compilation => !compilation.Findings.IsEmpty))
        {
            var source = new MaskedSource(compilation);
            var findings = compilation.Findings.Where(finding => !HidesInfos || finding.Severity > Severity.Info);
            shown.AddRange(findings.Select(finding => (finding, source)));
        }

        foreach (var (finding, source) in shown.OrderBy(item => item.Finding.Severity == Severity.Error))
            Write(finding, source, output);
    }

    public void Write(Finding finding, MaskedSource source, TextWriter output)
    {
        _text.WriteHead(
            finding.Span,
            FindingText.Describe(finding.Severity),
            AnsiColor(finding.Severity),
            finding.Rule,
            finding.Message,
            source,
            output
        );
        if (finding.Help is not null)
            _text.WriteNote("help", finding.Help, output);
    }

    public static string AnsiColor(Severity severity) =>
        severity switch
        {
            Severity.Error => "31;1",
            Severity.Warning => "33;1",
            _ => "34;1",
        };
}
