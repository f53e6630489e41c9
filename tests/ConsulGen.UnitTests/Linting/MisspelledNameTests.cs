namespace ConsulGen.Tests.Linting;

public sealed class MisspelledNameTests
{
    private const string Inventory = """
        consul: { version: 2.1.1 }
        acl: true
        tls: true
        gossip: true
        agent: { node_meta: { rack: a } }
        files: { motd: { dest: /etc/motd, text: hello } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { web: { port: 80 } }
              groups: { none: { services: { web2: { port: 81 } } } }
              hosts: { w1: { address: 10.0.1.1 }, w2: { address: 10.0.1.2, % } }
        """;

    [Theory]
    [InlineData("services: { wbe: null }", "web")]
    [InlineData("services: { wbe: { tags+: [canary] } }", "web")]
    [InlineData("files: { modt: null }", "motd")]
    [InlineData("agent: { node_meta: { rakc: null } }", "rack")]
    public void an_override_with_a_typo_gets_the_right_name(string keys, string meant) =>
        Assert.Equal([$"Did you mean `{meant}`?"], ListHelps(keys));

    [Theory]
    [InlineData("services: { web: null }")]
    [InlineData("services: { web: { tags+: [canary] } }")]
    [InlineData("services: { wbe: { port: 82, tags+: [canary] } }")]
    [InlineData("services: { web2: null }")]
    [InlineData("services: { database: null }")]
    [InlineData("vars: { own: { wbe: { port: 82 } } }, services: '${vars.own}'")]
    public void other_overrides_and_definitions_pass(string keys) => Assert.Empty(ListHelps(keys));

    private static IEnumerable<string?> ListHelps(string keys) =>
        from finding in Inputs.Compile(Inventory.Replace("%", keys)).Findings
        where finding.Message.Contains("changes nothing that is inherited")
        select finding.Help;
}
