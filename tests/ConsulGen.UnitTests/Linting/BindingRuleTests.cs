namespace ConsulGen.Tests.Linting;

public sealed class BindingRuleTests
{
    public static TheoryData<string> Rows => [.. CaseTable.ReadRows("selectors")];

    [Theory]
    [MemberData(nameof(Rows))]
    public void a_selector_gets_the_finding_of_its_row(string row)
    {
        var cells = row.Split('\t');
        Assert.Equal(cells[0], Judge(cells[2], "shop"));
    }

    [Theory]
    [InlineData("${value.team}-${value.job}", "ok")]
    [InlineData("${value.project}", "error")]
    [InlineData("${list.groups}", "error")]
    [InlineData("${team}", "error")]
    [InlineData("${value.my-team}", "error")]
    public void a_name_has_only_mapped_claims(string name, string expected) => Assert.Equal(expected, Judge("", name));

    [Theory]
    [InlineData("shop_a", "ok")]
    [InlineData("Shop", "error")]
    [InlineData("shop-", "error")]
    [InlineData("${value.team}.shop", "error")]
    public void the_name_of_a_service_has_only_allowed_characters(string name, string expected) =>
        Assert.Equal(expected, Judge("", name));

    [Theory]
    [InlineData(20_000, "ok")]
    [InlineData(19_999, "error")]
    public void deep_parentheses_are_counted(int closed, string expected) =>
        Assert.Equal(expected, Judge($"{new string('(', 20_000)}value.team == shop{new string(')', closed)}", "shop"));

    /// <summary>Each term has two meanings, so a parser that tries all combinations would never end.</summary>
    [Fact]
    public void a_long_selector_with_an_error_at_its_end_is_reported() =>
        Assert.Equal("error", Judge(string.Concat(Enumerable.Repeat("not not in value and ", 200)), "shop"));

    private static string Judge(string selector, string name)
    {
        var rule = new JsonObject { ["selector"] = selector, ["bind_type"] = "service", ["bind_name"] = name };
        var findings = Inputs.Findings(
            $$"""
            consul: { version: 1.22.7 }
            acl:
              auth_methods:
                ci:
                  config: { ClaimMappings: { team: team, job: job }, ListClaimMappings: { groups: groups } }
                  binding_rules: { all: {{rule.ToJsonString()}} }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """
        );
        Assert.All(findings, f => Assert.Matches("^(invalid-binding-rule|selector-misses-claim)$", f.Rule));
        return findings.IsEmpty ? "ok" : RulePage.Word(findings.Max(f => f.Severity));
    }
}
