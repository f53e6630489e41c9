using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>JSON, in the order of the text format. <c>schemas/findings.schema.json</c> describes it.</summary>
internal sealed class JsonFormat : IFindingsFormat
{
    /// <summary>One line of an inventory can apply to thousands of hosts.</summary>
    private const int MaxHosts = 100;

    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output) => JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            WriteFindings(compilations, json);
            json.WriteEndObject();
        });

    /// <summary>Writes the property <c>findings</c>.</summary>
    public static void WriteFindings(IEnumerable<Compilation> compilations, Utf8JsonWriter json)
    {
        json.WriteStartArray("findings");
        foreach (var compilation in compilations)
        {
            var subjects = new FindingSubjects(compilation);
            foreach (var finding in compilation.Findings)
                Write(finding with { Subject = subjects.Find(finding) }, compilation, json);
        }

        json.WriteEndArray();
    }

    private static void Write(Finding finding, Compilation compilation, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        if (finding.Span.Exists)
        {
            json.WriteString("path", finding.Span.Path);
            WritePosition(finding.Span, json);
        }

        json.WriteString("severity", FindingText.Describe(finding.Severity));
        json.WriteString("rule", finding.Rule);
        json.WriteString("message", finding.Message);
        if (finding.Help is not null)
            json.WriteString("help", finding.Help);
        WriteSubject(finding.Subject, compilation, json);
        if (finding.Fix is { } fix)
        {
            json.WriteStartObject("fix");
            WritePosition(fix.Span, json);
            json.WriteString("text", fix.Text);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void WriteSubject(Subject subject, Compilation compilation, Utf8JsonWriter json)
    {
        json.WriteStartObject("subject");
        WriteNames("keys", subject.Keys);
        WriteNames("hosts", subject.Hosts.Take(MaxHosts));
        json.WriteNumber("host_count", subject.Hosts.Length);
        json.WriteStartArray("objects");
        foreach (var (kind, name) in subject.Objects)
        {
            json.WriteStartObject();
            json.WriteString("kind", PlanText.Describe(kind));
            json.WriteString("name", Hide(name));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();

        string Hide(string name) => compilation.WithoutSecrets(name).Truncate(200);

        void WriteNames(string property, IEnumerable<string> names)
        {
            json.WriteStartArray(property);
            foreach (var name in names)
                json.WriteStringValue(Hide(name));
            json.WriteEndArray();
        }
    }

    private static void WritePosition(SourceSpan span, Utf8JsonWriter json)
    {
        json.WriteNumber("line", span.Line);
        json.WriteNumber("column", span.Column);
        json.WriteNumber("length", span.Length);
    }
}
