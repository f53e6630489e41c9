namespace ConsulGen.Tests.Linting;

/// <summary>
/// The rules' pages are their tests: the bad example reports the finding, and the good one reports nothing.
/// <c>CONSULGEN_ACCEPT=1</c> updates the pages.
/// </summary>
public sealed class RulePageTests
{
    private static readonly bool Accepts = Environment.GetEnvironmentVariable("CONSULGEN_ACCEPT") == "1";

    public static TheoryData<string> Rules => [.. RuleCatalog.All.Keys];

    [Fact]
    public void every_page_has_the_same_structure() => Assert.All(RuleCatalog.All.Keys, AssertStructure);

    private static void AssertStructure(string rule)
    {
        var (page, descriptor) = (RulePage.Of(rule), RuleCatalog.All[rule]);

        string[] headings = ["# " + rule, "## What it checks", "## Why it matters", "## Bad", "## Reported", "## Good"];
        Assert.Equal(page.Headings.Contains("## Notes") ? [.. headings, "## Notes"] : headings, page.Headings);
        Assert.Matches(@"\A(error|warning|info), since [0-9]+\.[0-9]+\.[0-9]+\. .+\.\z", page.Lines[2]);
        Assert.Equal(descriptor is not LintRule, RulePage.Paths[rule].Split('/').Contains("Inventory"));
        Assert.EndsWith("\n", page.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("\n\n\n", page.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"[\t\r]|[ ]\n|\n\n\z", page.Text);
        Assert.All(["What it checks", "Why it matters"], heading => Assert.NotEqual("", page.Section(heading).Trim()));
        Assert.Equal(descriptor.IsForProduction, page.Text.Contains("\nOff by default. ", StringComparison.Ordinal));
        if (!Accepts)
            Assert.StartsWith(page.Text + "\n## Options\n", RuleCatalog.Page(rule), StringComparison.Ordinal);
    }

    [Fact]
    public void explain_shows_options_that_work()
    {
        const string Rule = "even-server-count";
        var page = RulePage.Of(Rule);
        var options = Tool.Run("explain", Rule).Out.Split("```yaml\nlint:\n")[^1].Split('\n');

        Assert.Empty(Inputs.Findings($"{page.Bad}lint:\n{options[0]}"));
        Assert.Equal(Severity.Warning, Assert.Single(Inputs.Findings($"{page.Bad}lint:\n{options[2]}")).Severity);
    }

    [Fact]
    public void explain_says_that_a_rule_has_no_options() =>
        Assert.EndsWith(
            "## Options\n\nNone. You have to fix this error before you can build.\n",
            Tool.Run("explain", "unknown-key").Out,
            StringComparison.Ordinal
        );

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_bad_example_reports_what_the_page_says(string rule)
    {
        var page = RulePage.Of(rule);
        var findings = page.IsAboutAgentFiles ? Lint(page.Bad).Findings : page.Compile(page.Bad).Findings;

        var reported = RulePage.Render(findings);
        if (Accepts)
            page.Accept(reported);
        else
            Assert.Equal(page.Reported, reported);

        Assert.NotEmpty(findings);
        Assert.True(findings.All(f => f.Rule == rule), "other rules report too:\n" + reported);
        Assert.All(findings, f => Assert.Equal(RuleCatalog.All[rule].Severity, f.Severity));
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_good_example_reports_nothing_and_gives_a_bundle(string rule)
    {
        var page = RulePage.Of(rule);
        var compilation = page.IsAboutAgentFiles ? Lint(page.Good) : page.Compile(page.Good);

        Assert.Equal("", RulePage.Render(compilation.Findings));
        if (!page.IsAboutAgentFiles)
            Assert.NotNull(compilation.Build());
    }

    private static Compilation Lint(string hcl) =>
        AgentLinter.Run(ImportResult.FromFiles([new SourceText("consul.d/a.hcl", hcl)]), Profile.Default)!;

    [Fact]
    public void every_page_belongs_to_a_rule()
    {
        var embedded = typeof(RuleCatalog)
            .Assembly.GetManifestResourceNames()
            .Where(n => n.StartsWith("rules/", StringComparison.Ordinal))
            .Select(n => n["rules/".Length..^".md".Length]);
        var files = RulePage.Paths.Keys;

        Assert.Equal(RuleCatalog.All.Keys, embedded.Order(StringComparer.Ordinal));
        Assert.Equal(RuleCatalog.All.Keys, files.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void the_catalog_lists_every_rule_class_in_order()
    {
        var classes = typeof(LintRule)
            .Assembly.GetTypes()
            .Where(t => t.IsSubclassOf(typeof(LintRule)) && !t.IsAbstract)
            .Select(t => t.Name);

        Assert.Equal(classes.Order(StringComparer.Ordinal), RuleCatalog.Rules.Select(r => r.GetType().Name));
    }
}
