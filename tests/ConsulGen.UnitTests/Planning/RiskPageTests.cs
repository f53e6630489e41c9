namespace ConsulGen.Tests.Planning;

/// <summary>
/// The risks' pages are their tests: the change causes the risk, and the near miss doesn't. <c>CONSULGEN_ACCEPT=1</c>
/// updates the pages.
/// </summary>
public sealed partial class RiskPageTests
{
    private static readonly bool Accepts = Environment.GetEnvironmentVariable("CONSULGEN_ACCEPT") == "1";

    public static TheoryData<string> Rules => [.. RiskCatalog.All.Keys];

    [Fact]
    public void every_page_has_the_same_structure() => Assert.All(RiskCatalog.All.Keys, AssertStructure);

    private static void AssertStructure(string rule)
    {
        var (text, risk) = (RiskPage.Of(rule).Text, RiskCatalog.All[rule]);
        var prose = CodeBlock().Replace(text, "").Split('\n');

        Assert.Equal(
            RiskPage.Headings.Select(h => "## " + h),
            prose.Where(l => l.StartsWith("## ", StringComparison.Ordinal))
        );
        Assert.StartsWith(
            $"# {rule}\n\n{RiskPage.Word(risk.Severity)}, since VERSION. {risk.Title}.\n\n",
            Regex.Replace(text, @"(?<=, since )[0-9]+\.[0-9]+\.[0-9]+", "VERSION"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("\n\n\n", text, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"[\t\r]|[ ]\n|\n\n\z", text);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_change_reports_what_the_page_says(string rule)
    {
        var page = RiskPage.Of(rule);
        var plan = RiskPage.Plan(page.Old, page.New);

        var reported = RiskPage.Render(plan, rule);
        if (Accepts)
            page.Accept(reported);
        else
            Assert.Equal(page.Reported, reported);

        Assert.Contains(plan.Risks, d => d.Rule == rule && d.Severity == RiskCatalog.All[rule].Severity);
        Assert.All(plan.Risks.Where(d => d.Rule == rule), risk =>
        {
            Assert.NotEmpty(risk.Hosts);
            Assert.True(risk.Span.Exists, "a risk without a place");
            string[] texts = [risk.Message, HelpSteps.OnOneLine(risk.Help)];
            Assert.All(texts, text => Assert.Matches(@"^[^\s][^\n\r]*\.\z", text));
        });
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_near_miss_does_not_report_it(string rule)
    {
        var page = RiskPage.Of(rule);

        Assert.Equal("", RiskPage.Render(RiskPage.Plan(page.Old, page.NearMiss), rule));
    }

    [Fact]
    public void every_page_belongs_to_a_risk() => Assert.Equal(RiskCatalog.All.Keys, RiskPage.Paths.Keys);

    [Fact]
    public void every_risk_is_in_the_catalog_in_order()
    {
        var classes = typeof(RiskRule)
            .Assembly.GetTypes()
            .Where(t => t.IsSubclassOf(typeof(RiskRule)) && !t.IsAbstract)
            .Select(t => t.Name);

        Assert.Equal(classes.Order(StringComparer.Ordinal), RiskCatalog.Rules.Select(r => r.GetType().Name));
        Assert.Equal(RiskCatalog.All.Keys, RiskCatalog.Rules.Select(r => r.Name));
    }

    [GeneratedRegex("^```.*?^```$", RegexOptions.Singleline | RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex CodeBlock();
}
