using ConsulGen.Tests.Rendering;

namespace ConsulGen.Tests.Linting;

/// <summary>Collects all texts of rules in one file, so that a change is easy to review.</summary>
public sealed partial class WordingTests
{
    private static IEnumerable<Finding> OnPages =>
        RuleCatalog.All.Keys.Select(r => RulePage.Of(r).Bad).SelectMany(yaml => Inputs.Findings(yaml));

    private static IEnumerable<Finding> InCases =>
        Cases
            .All("lint")
            .Select(c => Cases.Inventory("lint", c))
            .Concat(Reports.CaseNames.Select(Reports.Inventory))
            .SelectMany(yaml => Inputs.Findings(yaml));

    /// <summary>Messages that aren't on a rule's page.</summary>
    [Fact]
    public Task lint_has_these_other_messages()
    {
        var others = InCases
            .Select(f => (f.Rule, f.Message, f.Help))
            .Except(OnPages.Select(f => (f.Rule, f.Message, f.Help)))
            .OrderBy(f => f.Rule, StringComparer.Ordinal)
            .ThenBy(f => f.Message, StringComparer.Ordinal)
            .ThenBy(f => f.Help, StringComparer.Ordinal);
        var text = new StringBuilder();
        foreach (var (rule, message, help) in others)
            text.Line($"{rule}: {message}").Line($"  help: {help}");
        return Snapshot.Check(text.ToString(), "messages");
    }

    [Fact]
    public void every_finding_has_a_message_and_a_help_text_of_one_line() =>
        Assert.All(OnPages.Concat(InCases), finding =>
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
