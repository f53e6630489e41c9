using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>JSON, in the order of the text format. <c>schemas/findings.schema.json</c> describes it.</summary>
internal sealed class JsonFormat : IFindingsFormat
{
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
        foreach (var finding in compilations.SelectMany(c => c.Findings))
            Write(finding, json);
        json.WriteEndArray();
    }

    private static void Write(Finding finding, Utf8JsonWriter json)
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
        if (finding.Fix is { } fix)
        {
            json.WriteStartObject("fix");
            WritePosition(fix.Span, json);
            json.WriteString("text", fix.Text);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void WritePosition(SourceSpan span, Utf8JsonWriter json)
    {
        json.WriteNumber("line", span.Line);
        json.WriteNumber("column", span.Column);
        json.WriteNumber("length", span.Length);
    }
}
