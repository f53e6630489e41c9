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
    public void entries_without_any_agent_are_unchecked_until_the_servers_are_listed()
    {
        const string Entries = """
            consul: { version: 1.21.4 }
            deploy: { api: "https://consul.example.org:8501" }
            config_entries: [{ kind: service-defaults, name: web, protocl: http }]
            datacenters:
              dc1:
            """;

        var alone = Inputs.Findings(Entries + " {}");
        var listed = Inputs.Findings(Entries + " { servers: { hosts: { s: { address: 10.0.0.1, managed: false } } } }");

        Assert.Contains("can't check whether Consul accepts", Assert.Single(alone).Message, StringComparison.Ordinal);
        Assert.Contains(listed, finding => finding.Message.Contains("protocl", StringComparison.Ordinal));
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
