namespace ConsulGen.Tests.Consistency;

/// <summary>The options on the rules' pages work for each rule.</summary>
public sealed class RuleOptionTests
{
    public static TheoryData<string> ConfigurableRules =>
        [.. RuleCatalog.All.Values.Where(r => r.IsConfigurable).Select(r => r.Name)];

    [Theory]
    [SampleData(nameof(ConfigurableRules))]
    public void a_rule_can_be_ignored_with_a_reason(string rule)
    {
        var page = RulePage.Of(rule);
        var compilation = page.Compile(page.BadWith("ignore", rule, "tried here"));

        Assert.Equal("", RulePage.Render(compilation.Findings));
        Assert.NotNull(compilation.Build());
    }

    [Theory]
    [SampleData(nameof(ConfigurableRules))]
    public void a_rule_can_be_given_another_severity(string rule)
    {
        var severity = RuleCatalog.All[rule].Severity == Severity.Error ? Severity.Info : Severity.Error;
        var page = RulePage.Of(rule);
        var compilation = page.Compile(page.BadWith("severity", rule, RulePage.Word(severity)));

        Assert.NotEmpty(compilation.Findings);
        Assert.All(compilation.Findings, f => Assert.Equal((rule, severity), (f.Rule, f.Severity)));
    }
}
