using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Workflow commands of GitHub Actions, which it shows in pull requests: <c>::error
/// file=F,line=L,col=C,endLine=L,endColumn=C,title=RULE::MESSAGE</c>. A finding without a position has only a title.
/// </summary>
internal sealed class GitHubFormat : IFindingsFormat
{
    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output)
    {
        foreach (var finding in compilations.SelectMany(c => c.Findings))
            if (output is SanitizingWriter printed)
                printed.WriteCommand(Command(finding));
            else
                output.Write(Command(finding) + "\n");
    }

    internal static string Command(Finding finding) =>
        $"::{Kind(finding.Severity)} "
        + $"{DescribePosition(finding)}title={Property(finding.Rule)}::{Data(FindingText.WithHelp(finding, "\n"))}";

    /// <summary>Escapes a message, which ends at a line break.</summary>
    internal static string Data(string text) =>
        text.Replace("%", "%25", StringComparison.Ordinal)
            .Replace("\r", "%0D", StringComparison.Ordinal)
            .Replace("\n", "%0A", StringComparison.Ordinal);

    /// <summary>Escapes a property, which also ends at a comma or colon.</summary>
    internal static string Property(string text) =>
        Data(text).Replace(":", "%3A", StringComparison.Ordinal).Replace(",", "%2C", StringComparison.Ordinal);

    private static string DescribePosition(Finding finding)
    {
        if (!finding.Span.Exists)
            return "";
        var region = Region.FromSpan(finding.Span);
        var place = $"line={region.Line},col={region.Column},endLine={region.Line},endColumn={region.EndColumn}";
        return $"file={Property(SafeText.Sanitize(ReportPath.Plain(finding.Span.Path)))},{place},";
    }

    private static string Kind(Severity severity) =>
        severity == Severity.Info ? "notice" : FindingText.Describe(severity);
}
