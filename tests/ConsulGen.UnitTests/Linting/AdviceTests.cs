namespace ConsulGen.Tests.Linting;

/// <summary>Help that did harm when somebody followed it.</summary>
public sealed class AdviceTests
{
    [Theory]
    [InlineData("acl_prefix", "Did you mean acl?")]
    [InlineData("operator_prefix", "Did you mean operator?")]
    [InlineData("mesh_prefix", "Did you mean mesh?")]
    [InlineData("keys_prefix", "Did you mean key_prefix?")]
    [InlineData("ca_prefix", "Use one of ")]
    public void an_unknown_acl_resource_gets_no_suggestion_of_an_unrelated_one(string resource, string help)
    {
        var findings = new FindingBag();

        AclRuleReader.ReadFile(new SourceText("policy.hcl", resource + " \"\" { policy = \"write\" }"), findings);

        Assert.StartsWith(help, Assert.Single(findings.Findings).Help, StringComparison.Ordinal);
    }

    [Fact]
    public void the_servers_of_a_pool_keep_leaving_until_a_hook_retires_them()
    {
        var inventory = Cases
            .Inventory("lint", "pool-behind-a-proxy")
            .Replace("agent: { ", "agent: { leave_on_terminate: true, ", StringComparison.Ordinal);

        var finding = Assert.Single(Inputs.CompileFiles([new SourceText("pool.yml", inventory)], "pool").Findings);

        Assert.Matches("^First .* termination hook run `consul-retire`", finding.Help);
    }
}
