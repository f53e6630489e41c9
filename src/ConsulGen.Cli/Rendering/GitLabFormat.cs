using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// GitLab's code quality report: an array, which can be empty. GitLab combines findings with the same fingerprint.
/// </summary>
internal sealed class GitLabFormat : IFindingsFormat
{
    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output) =>
        JsonText.Write(output, JsonText.List(Fingerprints.Track(compilations).Select(Describe)));

    private static JsonObject Describe(TrackedFinding tracked) =>
        new()
        {
            ["description"] = FindingText.WithHelp(tracked.Finding, "; "),
            ["check_name"] = tracked.Finding.Rule,
            ["fingerprint"] = tracked.Fingerprint,
            ["severity"] = FormatSeverity(tracked.Finding.Severity),
            ["location"] = new JsonObject
            {
                ["path"] = tracked.Path,
                ["lines"] = new JsonObject { ["begin"] = Region.FromSpan(tracked.Finding.Span).Line },
            },
        };

    private static string FormatSeverity(Severity severity) =>
        severity switch
        {
            Severity.Error => "major",
            Severity.Warning => "minor",
            _ => "info",
        };
}
