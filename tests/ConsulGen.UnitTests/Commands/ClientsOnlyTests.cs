namespace ConsulGen.Tests.Commands;

/// <summary>A bundle with only clients, whose servers are in another bundle.</summary>
public sealed class ClientsOnlyTests : IDisposable
{
    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void the_first_start_names_the_command_and_who_makes_tokens()
    {
        var inventory = _directory.Write(
            "apps.yml",
            """
            consul: { version: 1.18.2 }
            agent: { retry_join: [ 10.0.0.1 ] }
            acl: {}
            datacenters:
              dc1:
                clients:
                  hosts: { "app[1:2]": { address: "10.0.1.[1:2]" } }
            """
        );
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _directory.Path).ExitCode);
        var page = File.ReadAllText(_directory["apps/README.md"]);
        Assert.Contains("ssh root@10.0.1.1 ", page, StringComparison.Ordinal);
        Assert.True(Directory.Exists(_directory["apps/cluster/dc1/policies"]));
        Assert.Contains("--from collected", page, StringComparison.Ordinal);
        Assert.DoesNotContain("new-cluster", page, StringComparison.Ordinal);
    }
}
