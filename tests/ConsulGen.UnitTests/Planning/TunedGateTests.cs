namespace ConsulGen.Tests.Planning;

/// <summary>What a plan takes from <c>lint</c>: severities of risks, and known bugs.</summary>
public sealed class TunedGateTests
{
    private const string Raised = "lint: { severity: { service-removed: error } }";
    private const string Service = "db: { port: 5432 }";

    [Theory]
    [InlineData("", Verdict.Warning)]
    [InlineData(Raised, Verdict.Blocked)]
    [InlineData(Raised + "\nrisks: [{ accept: service-removed, reason: It is retired. }]", Verdict.Warning)]
    public void a_team_can_block_a_warning(string top, Verdict verdict) =>
        Assert.Equal(verdict, RiskPage.Plan(Write("", Service), Write(top, "")).Verdict);

    [Fact]
    public void a_change_that_takes_the_line_away_shows_that()
    {
        var plan = RiskPage.Plan(Write(Raised, Service), Write("", Service));

        Assert.Equal("Not checked: Review the lowered risk service-removed.", plan.Decision.Heading);
    }

    [Fact]
    public void no_risk_has_the_name_of_a_lint_rule() =>
        Assert.Empty(RiskCatalog.All.Keys.Intersect(RuleCatalog.All.Keys));

    [Theory]
    [InlineData("1.7.1", "", true)]
    [InlineData("1.7.1", ", status: passing", false)]
    [InlineData("1.7.3", "", false)]
    public void a_reload_that_resets_checks_is_a_risk(string version, string status, bool isReported)
    {
        var plan = RiskPage.Plan(WithTags("v1"), WithTags("v1, v2"));

        Assert.Equal(isReported, plan.Risks.Any(risk => risk is { Rule: "checks-start-critical", Issue: not null }));

        string WithTags(string tags) =>
            Write("", $"db: {{ port: 1, tags: [{tags}], check: {{ tcp: 'a:1', interval: 9s{status} }} }}", version);
    }

    private static string Write(string top, string services, string version = "2.1.1") =>
        $$"""
        {{top}}
        consul: { version: {{version}} }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { services: { {{services}} }, hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } } }
        """;
}
