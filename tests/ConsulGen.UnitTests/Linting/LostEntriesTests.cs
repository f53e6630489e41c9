namespace ConsulGen.Tests.Linting;

/// <summary>A server without the socket for its bind address is an error only if something writes entries.</summary>
public sealed class LostEntriesTests
{
    private const string Supervisor = "consul: { service_manager: supervisor }";
    private const string Watch = "agent: { watches: [{ type: key, key: a, args: [/usr/local/bin/notify] }] }";
    private const string Nomad = "apps: { nomad-client: {} }";
    private const string Mesh = "agent: { connect: { enabled: true } }";
    private const string Sidecar = "services: { web: { port: 80, connect: { sidecar_service: {} } } }";

    [Theory]
    [InlineData(Supervisor, Nomad, "needs systemd")]
    [InlineData(Supervisor, Mesh, "needs systemd")]
    [InlineData(Supervisor, Sidecar, "needs systemd")]
    [InlineData(Watch, Nomad, "would break the commands")]
    [InlineData(Watch, Mesh, "would break the commands")]
    public void an_unguarded_server_with_a_writer_is_an_error(string servers, string clients, string cause)
    {
        var finding = Assert.Single(Find(servers, clients));

        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Contains(cause, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Supervisor, "")]
    [InlineData(Watch, "")]
    [InlineData("", Nomad)]
    [InlineData("", Mesh)]
    public void a_guarded_server_or_a_cluster_without_a_writer_passes(string servers, string clients) =>
        Assert.Empty(Find(servers, clients));

    private static IEnumerable<Finding> Find(string servers, string clients) =>
        Inputs
            .Findings(
                $$"""
                consul: { version: 2.1.1 }
                datacenters:
                  dc1:
                    servers:
                      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
                      {{servers}}
                    clients:
                      hosts: { web1: { address: 10.0.1.1 } }
                      {{clients}}
                """
            )
            .Where(finding => finding.Rule == "server-can-lose-entries");
}
