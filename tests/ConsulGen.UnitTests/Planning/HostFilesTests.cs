namespace ConsulGen.Tests.Planning;

/// <summary>The files that a team's own role must copy and delete.</summary>
public sealed class HostFilesTests
{
    [Fact]
    public void secrets_move_with_their_directory()
    {
        var files = Compare("gossip: true, tls: true", "gossip: true, tls: true, consul: { config_dir: /etc/consul }");

        string[] names = ["consul.hcl", "secrets.json", "tls/agent-key.pem", "tls/agent.pem", "tls/ca.pem"];
        Assert.Equal(names.Select(name => "/etc/consul.d/" + name), files.Removed);
        Assert.Empty(names.Select(name => "/etc/consul/" + name).Except(files.Changed));
    }

    [Fact]
    public void certificates_that_a_team_takes_over_stay()
    {
        const string Paths = "ca: /etc/a/ca.pem, cert: /etc/a/cert.pem, key: /etc/a/key.pem";
        var files = Compare(
            $"tls: {{ certificates: generated, {Paths} }}",
            $"tls: {{ certificates: external, {Paths} }}, agent: {{ log_level: warn }}"
        );

        Assert.Empty(files.Removed);
    }

    [Fact]
    public void a_removed_service_loses_its_file() =>
        Assert.Equal(
            ["/etc/consul.d/service-b.hcl"],
            Compare("services: { a: { port: 1 }, b: { port: 2 } }", "services: { a: { port: 1 } }").Removed
        );

    private static HostFiles Compare(string old, string next) =>
        Assert.Single(HostFiles.List(RiskPage.Plan(Inventory(old), Inventory(next))));

    private static string Inventory(string settings) =>
        $$"""
            consul: { version: 2.1.1 }
            acl: false
            datacenters: { dc1: { {{settings}}, servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """;
}
