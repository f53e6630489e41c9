namespace ConsulGen.Presentation;

/// <summary>A format of findings on standard output.</summary>
public interface IFindingsFormat
{
    void Write(IReadOnlyList<Compilation> compilations, TextWriter output);
}

public static class FindingText
{
    public static string Describe(Severity severity) => severity.ToString().ToLowerInvariant();

    /// <summary>The message and its help, for formats that have only one field for both.</summary>
    public static string WithHelp(Finding finding, string separator) =>
        SafeText.Sanitize(finding.Message)
        + (finding.Help is null ? "" : $"{separator}help: {SafeText.Sanitize(finding.Help)}");
}
