using System.Xml;
using System.Xml.Linq;
using ConsulGen.Core.Text;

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
            new XElement("testsuites", compilations.Select(CreateSuite)).Save(xml);

        output.Write(Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length));
        output.Write('\n');
    }

    private XElement CreateSuite(Compilation compilation)
    {
        var path = ReportPath.Find(compilation);
        var suite = new XElement(
            "testsuite",
            Attribute("name", (compilation as ResolvedInput)?.Topology.Name ?? path),
            new XAttribute("tests", Math.Max(1, compilation.Findings.Length)),
            new XAttribute("failures", compilation.Findings.Count(IsFailure)),
            new XAttribute("errors", 0),
            new XAttribute("skipped", 0),
            new XAttribute("time", 0),
            compilation.Findings.IsEmpty ? CreateCase(path, "no findings", null) : null
        );
        var source = new MaskedSource(compilation);
        var names = new Dictionary<(string Path, string Name), int>();
        foreach (var finding in compilation.Findings)
        {
            var key = (Path: ReportPath.Find(finding.Span, compilation), Name: Name(finding));
            var number = names.GetValueOrDefault(key) + 1;
            names[key] = number;
            var name = number == 1 ? key.Name : $"{key.Name} ({number})";
            suite.Add(CreateCase(key.Path, name, CreateOutcome(finding, source)));
        }
        return suite;
    }

    private static XElement CreateCase(string path, string name, XElement? outcome) =>
        new("testcase", Attribute("classname", path), Attribute("name", name), new XAttribute("time", 0), outcome);

    private XElement CreateOutcome(Finding finding, MaskedSource source)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        _text.Write(finding, source, text);
        return IsFailure(finding)
            ? new("failure", Attribute("message", finding.Message), Attribute("type", finding.Rule), text.ToString())
            : new("system-out", text.ToString());
    }

    private static bool IsFailure(Finding finding) => finding.Severity == Severity.Error;

    private static string Name(Finding finding) =>
        finding.Span.Exists ? $"{finding.Rule} at {finding.Span.Line}:{finding.Span.Column}" : finding.Rule;

    /// <summary>XML can't represent most control characters, so they are replaced.</summary>
    private static XAttribute Attribute(string name, string text) => new(name, SafeText.Sanitize(text));
}
