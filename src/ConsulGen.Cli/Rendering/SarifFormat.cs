using ConsulGen.Core.Text;
using static ConsulGen.Cli.JsonText;

namespace ConsulGen.Cli;

/// <summary>SARIF 2.1.0 for GitHub's code scanning: one run with the findings, and the pages of their rules.</summary>
/// <param name="maxResults">GitHub's limit for a run. The most severe findings are kept.</param>
internal sealed class SarifFormat(int maxResults = 25_000) : IFindingsFormat
{
    public void Write(IReadOnlyList<Compilation> compilations, TextWriter output)
    {
        var all = Fingerprints.Track(compilations).ToList();
        var shown =
            all.Count <= maxResults ? all : [.. all.OrderByDescending(r => r.Finding.Severity).Take(maxResults)];
        ImmutableArray<string> rules = [.. shown.Select(r => r.Finding.Rule).Distinct().Order(StringComparer.Ordinal)];
        var lintRules = compilations.SelectMany(c => c.LintSettings.Rules.Values);
        DocumentedRule[] documented = [.. lintRules, .. RiskCatalog.Rules, .. GateRule.All];
        var known = documented.ToLookup(rule => rule.Name);
        var driver = new JsonObject
        {
            ["name"] = "consulgen",
            ["version"] = ProgramVersion.Number,
            ["rules"] = List(rules.Select(rule => Describe(known[rule].First()))),
        };
        var run = new JsonObject { ["tool"] = new JsonObject { ["driver"] = driver } };
        if (shown.Count < all.Count)
            run["invocations"] = List(DescribeCut(shown.Count, all.Count));
        run["columnKind"] = "utf16CodeUnits";
        run["results"] = List(shown.Select(result => Describe(result, rules)));
        var report = new JsonObject
        {
            ["$schema"] = "https://json.schemastore.org/sarif-2.1.0.json",
            ["version"] = "2.1.0",
            ["runs"] = List(run),
        };
        JsonText.Write(output, report);
    }

    private static JsonObject Describe(DocumentedRule rule)
    {
        var page = rule.Page;
        return new JsonObject
        {
            ["id"] = rule.Name,
            ["shortDescription"] = Text(rule.Title),
            ["fullDescription"] = Text(Summary(page) ?? rule.Title),
            ["help"] = new JsonObject { ["text"] = page, ["markdown"] = page },
            ["defaultConfiguration"] = new JsonObject { ["level"] = Level(rule.Severity) },
        };
    }

    /// <summary>The text under "What it checks".</summary>
    private static string? Summary(string page)
    {
        const string heading = "\n## What it checks\n";
        var start = page.IndexOf(heading, StringComparison.Ordinal);
        return start < 0 ? null : page[(start + heading.Length)..].Split("\n## ", 2)[0].Trim();
    }

    private static JsonObject DescribeCut(int shown, int all)
    {
        var message = Text($"Only the {shown} most severe of {all} findings, which is GitHub's limit.");
        return new JsonObject
        {
            ["executionSuccessful"] = true,
            ["toolExecutionNotifications"] = List(new JsonObject { ["level"] = "warning", ["message"] = message }),
        };
    }

    private static JsonObject Describe(TrackedFinding tracked, ImmutableArray<string> rules)
    {
        var finding = tracked.Finding;
        var region = Region.FromSpan(tracked.Finding.Span);
        var result = new JsonObject
        {
            ["ruleId"] = finding.Rule,
            ["ruleIndex"] = rules.BinarySearch(finding.Rule, StringComparer.Ordinal),
            ["level"] = Level(finding.Severity),
            ["message"] = Text(FindingText.WithHelp(finding, "\n")),
            ["locations"] = List(
                new JsonObject { ["physicalLocation"] = InFile(tracked, "region", Describe(region, region.Line)) }
            ),
            // GitHub's upload computes primaryLocationLineHash itself, and warns about each value that differs.
            ["partialFingerprints"] = new JsonObject { ["consulgenFinding/v1"] = tracked.Fingerprint },
        };
        if (finding.Fix is { } fix)
            result["fixes"] = List(Describe(fix, tracked));
        return result;
    }

    private static JsonObject Describe(Fix fix, TrackedFinding tracked)
    {
        var deleted = Describe(new Region(fix.Span.Line, fix.Span.Column, fix.End.Column), fix.End.Line);
        var replacement = new JsonObject { ["deletedRegion"] = deleted, ["insertedContent"] = Text(fix.Text) };
        return new JsonObject
        {
            ["description"] = Text(SafeText.Sanitize(tracked.Finding.Help ?? tracked.Finding.Message)),
            ["artifactChanges"] = List(InFile(tracked, "replacements", List(replacement))),
        };
    }

    private static JsonObject InFile(TrackedFinding tracked, string key, JsonNode value) =>
        new() { ["artifactLocation"] = new JsonObject { ["uri"] = ReportPath.Uri(tracked.Path) }, [key] = value };

    private static JsonObject Describe(Region region, int endLine) =>
        new()
        {
            ["startLine"] = region.Line,
            ["startColumn"] = region.Column,
            ["endLine"] = endLine,
            ["endColumn"] = region.EndColumn,
        };

    private static JsonObject Text(string text) => new() { ["text"] = text };

    private static string Level(Severity severity) =>
        severity == Severity.Info ? "note" : FindingText.Describe(severity);
}
