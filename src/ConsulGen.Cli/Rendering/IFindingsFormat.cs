using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>A format of findings on standard output.</summary>
internal interface IFindingsFormat
{
    void Write(IReadOnlyList<Compilation> compilations, TextWriter output);
}

internal static class FindingText
{
    public static string Describe(Severity severity) => severity.ToString().ToLowerInvariant();

    /// <summary>The message and its help, for formats that have only one field for both.</summary>
    public static string WithHelp(Finding finding, string separator) =>
        SafeText.Sanitize(finding.Message)
        + (finding.Help is null ? "" : $"{separator}help: {SafeText.Sanitize(HelpSteps.OnOneLine(finding.Help))}");
}
