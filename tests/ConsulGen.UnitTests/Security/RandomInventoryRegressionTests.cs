namespace ConsulGen.Tests.Security;

/// <summary>Random inventories that once crashed the program. Now each gives a finding or a bundle.</summary>
public sealed class RandomInventoryRegressionTests
{
    private const string Secured = "consul: { version: 1.6.5 }\nacl: { default_policy: deny }\n";

    private const string Servers =
        "datacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }\n";

    [Theory]
    [InlineData("")]
    [InlineData("\\0")]
    [InlineData("a\\0b")]
    public void a_template_without_a_name_is_a_finding(string name)
    {
        var ran = Tool.RunWith(
            $"files: {{ motd: {{ template: \"{name}\", dest: /etc/motd }} }}\n" + Servers,
            "lint",
            "-"
        );
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("template", ran.Out, StringComparison.Ordinal);
    }

    /// <summary>Some file systems can store only one of them.</summary>
    [Fact]
    public void nodes_that_differ_in_case_have_policies_of_their_own()
    {
        var bundle = Inputs.Build(
            Secured
                + "datacenters:\n  dc1: { servers: { hosts: { \"N[1:3]\": { address: \"10.1.0.[1:3]\" } } } }\n"
                + "  dc2: { servers: { hosts: { \"n[1:3]\": { address: \"10.2.0.[1:3]\" } } } }\n"
        );
        var policies = bundle
            .Files.Where(f => f.Path.Contains("/policies/agent-", StringComparison.OrdinalIgnoreCase))
            .ToList();
        Assert.Equal(6, policies.Select(p => p.Path.ToLowerInvariant()).Distinct().Count());
    }

    /// <summary>Nodes and services can't have the names of our own policies.</summary>
    [Fact]
    public void a_node_called_tokens_takes_no_policy_away()
    {
        var bundle = Inputs.Build(
            Secured + "datacenters: { dc1: { servers: { hosts: { tokens: { address: 10.0.0.1 } } } } }\n"
        );
        Assert.Contains(
            "node \"tokens\" {",
            bundle.Text("cluster/dc1/policies/agent-tokens.hcl"),
            StringComparison.Ordinal
        );
    }
}
