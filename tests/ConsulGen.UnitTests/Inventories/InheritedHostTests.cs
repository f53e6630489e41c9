namespace ConsulGen.Tests.Inventories;

public sealed class InheritedHostTests
{
    private const string Staging = """
        consul: { version: 2.1.1 }
        acl: false
        datacenters:
          dc1:
            servers: { hosts: { s1: { address: 10.1.0.1 } } }
            clients: { hosts: { "w[1:2]": { address: "10.1.1.[1:2]" } } }
            load_balancers: { listeners: { servers: [dns] }, hosts: { l1: { address: 10.1.2.1 } } }
        """;

    [Theory]
    [InlineData("", "", "w1, w2|l1")]
    [InlineData("", "w1: null, w2: { address: 10.9.1.2 }", "l1")]
    [InlineData("", "w1: { managed: false }, w2: { zone: a }", "l1|w2")]
    [InlineData("name: staging", "", "")]
    public void a_host_of_another_cluster_is_an_error(string name, string hosts, string expected)
    {
        using var scratch = new ScratchDirectory();
        var staging = scratch.Write("staging.yml", Staging);
        var production = scratch.Write(
            "z.yml",
            $$"""
            extends: staging.yml
            {{name}}
            datacenters:
              dc1: { servers: { hosts: { s1: { address: 10.9.0.1 } } }, clients: { hosts: { {{hosts}} } } }
            """
        );
        var report = Tool.Run("lint", staging, production).Out;
        var found = Regex.Matches(report, "error inherited-host: z inherits (.*) from staging");
        Assert.Equal(expected, string.Join('|', found.Select(match => match.Groups[1])));
    }
}
