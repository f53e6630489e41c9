using System.Xml.Linq;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Strict parsers read the reports of inventories with hostile texts, and find the right number of findings.
/// </summary>
public sealed partial class ReportReaderTests
{
    /// <summary>Counts the findings of a report, by format.</summary>
    private static readonly Dictionary<string, Func<string, int>> Counts = new(StringComparer.Ordinal)
    {
        ["text"] = report => report.Split('\n').Count(l => Heading().IsMatch(l)),
        ["json"] = report => Root(report).GetProperty("findings").GetArrayLength(),
        ["sarif"] = report =>
            Root(report).GetProperty("runs").EnumerateArray().Sum(r => r.GetProperty("results").GetArrayLength()),
        ["github"] = report =>
            report.Split('\n').SkipLast(1).Count(l => Command().IsMatch(l) ? true : throw new InvalidDataException(l)),
        ["gitlab"] = report => Root(report).GetArrayLength(),
        ["junit"] = report => XDocument.Parse(report).Descendants("testcase").Count(c => c.HasElements),
    };

    public static TheoryData<string> Formats => [.. Counts.Keys];

    [ConditionalTheory(Needs.Time)]
    [MemberData(nameof(Formats))]
    public void hostile_text_never_becomes_another_finding(string format) =>
        Fuzz.Check(
            seed => HostileInventory.Text(seed, HostileInventory.ValueOf(seed)),
            (_, text) =>
            {
                var report = Report(text, format);
                Assert.Equal(Counts["json"](Report(text, "json")), Counts[format](report));
                Assert.DoesNotContain(report, c =>
                    c != '\n' && SafeText.Sanitize(c.ToString())[0] != c && !char.IsSurrogate(c)
                );
            }
        );

    private static string Report(string yaml, string format) => Tool.RunWith(yaml, "lint", "-", "--format", format).Out;

    private static JsonElement Root(string json) => JsonElement.Parse(json);

    [GeneratedRegex("^<stdin>:[0-9]+:[0-9]+: (error|warning|info) [a-z0-9-]+: ")]
    private static partial Regex Heading();

    [GeneratedRegex(
        "^::(error|warning|notice) "
            + "file=<stdin>,line=[0-9]+,col=[0-9]+,endLine=[0-9]+,endColumn=[0-9]+,title=[a-z0-9-]+::"
    )]
    private static partial Regex Command();
}
