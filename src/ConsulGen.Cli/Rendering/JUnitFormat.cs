using System.Xml;

namespace ConsulGen.Cli;

/// <summary>
/// JUnit XML with a suite for each inventory and a case for each finding. Errors are failures. Warnings pass, with
/// their text in the case's output. A clean inventory has one passing case, because dashboards treat an empty suite as
/// a job that didn't run. Times are 0, so that reports are reproducible.
/// </summary>
internal sealed class JUnitFormat : IFindingsFormat
{
    private static readonly XmlWriterSettings Settings = new()
    {
        Indent = true,
        NewLineChars = "\n",
        Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
    };

    private readonly TextFormat _text = new(color: false);

    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output)
    {
        using var buffer = new MemoryStream();
        using (var xml = XmlWriter.Create(buffer, Settings))
        {
            xml.WriteStartDocument();
            xml.WriteStartElement("testsuites");
            foreach (var compilation in compilations)
                Write(compilation, xml);
            xml.WriteEndElement();
        }

        output.Write(Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length));
        output.Write('\n');
    }

    private void Write(Compilation compilation, XmlWriter xml)
    {
        var path = ReportPath.Find(compilation);
        xml.WriteStartElement("testsuite");
        Attribute("name", compilation.Topology?.Name ?? path, xml);
        Attribute("tests", Number(Math.Max(1, compilation.Findings.Length)), xml);
        Attribute("failures", Number(compilation.Findings.Count(IsFailure)), xml);
        Attribute("errors", "0", xml);
        Attribute("skipped", "0", xml);
        Attribute("time", "0", xml);
        if (compilation.Findings.IsEmpty)
            WriteCase(path, "no findings", xml);
        var source = new MaskedSource(compilation);
        var names = new Dictionary<(string Path, string Name), int>();
        foreach (var finding in compilation.Findings)
        {
            var key = (Path: ReportPath.Find(finding.Span, compilation), Name: Name(finding));
            var number = names[key] = names.GetValueOrDefault(key) + 1;
            WriteCase(key.Path, number == 1 ? key.Name : $"{key.Name} ({Number(number)})", xml, () =>
                WriteOutcome(finding, source, xml)
            );
        }

        xml.WriteEndElement();
    }

    private static void WriteCase(string path, string name, XmlWriter xml, Action? outcome = null)
    {
        xml.WriteStartElement("testcase");
        Attribute("classname", path, xml);
        Attribute("name", name, xml);
        Attribute("time", "0", xml);
        outcome?.Invoke();
        xml.WriteEndElement();
    }

    private void WriteOutcome(Finding finding, MaskedSource source, XmlWriter xml)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        _text.Write(finding, source, text);
        xml.WriteStartElement(IsFailure(finding) ? "failure" : "system-out");
        if (IsFailure(finding))
        {
            Attribute("message", finding.Message, xml);
            Attribute("type", finding.Rule, xml);
        }

        xml.WriteString(text.ToString());
        xml.WriteEndElement();
    }

    private static bool IsFailure(Finding finding) => finding.Severity == Severity.Error;

    private static string Name(Finding finding) =>
        finding.Span.Exists
            ? FormattableString.Invariant($"{finding.Rule} at {finding.Span.Line}:{finding.Span.Column}")
            : finding.Rule;

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>XML can't represent most control characters, so they are replaced.</summary>
    private static void Attribute(string name, string text, XmlWriter xml) =>
        xml.WriteAttributeString(name, SafeText.Sanitize(text));
}
