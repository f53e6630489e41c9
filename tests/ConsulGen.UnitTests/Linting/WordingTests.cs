namespace ConsulGen.Tests.Linting;

/// <summary>Collects all texts of rules in one file, so that a change is easy to review.</summary>
public sealed partial class WordingTests
{
    private static IEnumerable<Finding> OnPages =>
        RuleCatalog.All.Keys.Select(r => RulePage.Of(r).Bad).SelectMany(yaml => Inputs.Findings(yaml));

    /// <summary>Each finding with the path of its inventory, relative to <c>Cases</c>.</summary>
    private static IEnumerable<(string Path, Finding Finding)> InCases =>
        from kind in (string[])["lint", "report"]
        from name in Cases.All(kind)
        from finding in Inputs.Findings(Cases.Inventory(kind, name))
        select ($"{kind}/{name}.yml", finding);

    /// <summary>Messages that aren't on a rule's page, each with the first case that has it.</summary>
    [Fact]
    public Task lint_has_these_other_messages()
    {
        var others = InCases
            .ExceptBy(OnPages.Select(TextOf), found => TextOf(found.Finding))
            .OrderBy(found => found.Finding.Rule, StringComparer.Ordinal)
            .ThenBy(found => found.Finding.Message, StringComparer.Ordinal)
            .ThenBy(found => found.Finding.Help, StringComparer.Ordinal);
        var text = new StringBuilder();
        foreach (var (path, finding) in others)
            text.Line($"{finding.Rule}: {finding.Message}").Line($"  help: {finding.Help}").Line($"  case: {path}");
        return Snapshot.Check(text.ToString(), "messages");

        static (string, string, string?) TextOf(Finding finding) => (finding.Rule, finding.Message, finding.Help);
    }

    [Fact]
    public void every_finding_has_a_message_and_a_help_text_of_one_line() =>
        Assert.All(OnPages.Concat(InCases.Select(found => found.Finding)), finding =>
        {
            Assert.Matches(Sentence(), finding.Message);
            Assert.Matches(Sentence(), finding.Help ?? "");
            Assert.False(
                Judgement().IsMatch(finding.Message) && !finding.Message.Contains("expected", StringComparison.Ordinal),
                $"says that something is wrong, but not what was expected: {finding.Message}"
            );
        });

    // Some programs treat other characters as line ends too.
    [GeneratedRegex(@"^[^\s][^\n\r\u0085\u2028\u2029]*[.?]\z", RegexOptions.CultureInvariant)]
    private static partial Regex Sentence();

    [GeneratedRegex(@"\b(invalid|bad)\b", RegexOptions.CultureInvariant)]
    private static partial Regex Judgement();
}
