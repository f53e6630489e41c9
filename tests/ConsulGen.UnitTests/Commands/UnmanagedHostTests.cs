namespace ConsulGen.Tests.Commands;

/// <summary>Unmanaged hosts belong to the topology, but no step runs install.sh on them.</summary>
public sealed class UnmanagedHostTests : IDisposable
{
    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task the_readme_names_unmanaged_hosts_and_lists_their_settings()
    {
        File.Copy(Path.Join(Cases.DirectoryPath, "emit/managed-by-others.yml"), _directory["own.yml"]);
        Assert.Equal(0, Tool.Run("build", _directory["own.yml"], "-o", _directory.Path).ExitCode);
        await Snapshot.Check(File.ReadAllText(_directory["own/README.md"]), "readme/managed-by-others", "md");
        var table = Inputs.Build(File.ReadAllText(_directory["own.yml"]), vendor: true).Text("deploy/inventory.yml");
        foreach (var host in new[] { "node1", "node2", "web2", "lb1" })
            Assert.Contains($" {host}:\n", table, StringComparison.Ordinal);
        foreach (var host in new[] { "node3", "web1", "lb2" })
            Assert.DoesNotContain($" {host}:\n", table, StringComparison.Ordinal);
    }

    [Fact]
    public void a_bundle_without_a_managed_host_has_no_install_script()
    {
        var inventory = _directory.Write(
            "seen.yml",
            """
            managed: false
            consul: { version: 1.21.4 }
            datacenters: { dc1: { servers: { hosts: { "node[1:3]": { address: "10.0.0.[1:3]" } } } } }
            agent: { client_addr: 0.0.0.0 }
            prometheus: { scrape_agents: true }
            """
        );
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _directory.Path).ExitCode);
        Assert.False(File.Exists(_directory["seen/install.sh"]));
        Assert.False(Directory.Exists(_directory["seen/hosts"]));
        Assert.Contains(
            "10.0.0.3:8500",
            File.ReadAllText(_directory["seen/prometheus/prometheus.yml"]),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("install.sh", File.ReadAllText(_directory["seen/README.md"]), StringComparison.Ordinal);
    }
}
