using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Text for people: position, severity, rule and message, the marked source line, and the help.</summary>
internal sealed class TextFormat(bool color) : IFindingsFormat
{
    private readonly LocationText _text = new(color);

    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output)
    {
        foreach (var compilation in compilations)
        {
            if (compilation.Findings.IsEmpty)
                continue;
            var source = new MaskedSource(compilation);
            foreach (var finding in compilation.Findings)
                Write(finding, source, output);
        }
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
