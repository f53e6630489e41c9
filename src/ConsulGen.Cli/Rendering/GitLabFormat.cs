namespace ConsulGen.Cli;

/// <summary>
/// GitLab's code quality report: an array, which can be empty. GitLab combines findings with the same fingerprint.
/// </summary>
internal sealed class GitLabFormat : IFindingsFormat
{
    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output) => JsonText.Write(output, json =>
        {
            json.WriteStartArray();
            foreach (var tracked in Fingerprints.Track(compilations))
                Write(tracked, json);
            json.WriteEndArray();
        });

    private static void Write(TrackedFinding tracked, Utf8JsonWriter json)
    {
        var finding = tracked.Finding;
        json.WriteStartObject();
        json.WriteString("description", FindingText.WithHelp(finding, "; "));
        json.WriteString("check_name", finding.Rule);
        json.WriteString("fingerprint", tracked.Fingerprint);
        json.WriteString("severity", Degree(finding.Severity));
        json.WriteStartObject("location");
        json.WriteString("path", tracked.Path);
        json.WriteStartObject("lines");
        json.WriteNumber("begin", Region.FromSpan(finding.Span).Line);
        json.WriteEndObject();
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static string Degree(Severity severity) =>
        severity switch
        {
            Severity.Error => "major",
            Severity.Warning => "minor",
            _ => "info",
        };
}
