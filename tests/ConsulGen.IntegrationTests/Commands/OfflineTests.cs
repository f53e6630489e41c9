using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using ConsulGen.Secrets;

namespace ConsulGen.Tests.Commands;

/// <summary>Only the reader of a running cluster uses the network. The other commands work without one.</summary>
public class OfflineTests
{
    /// <summary>They only parse and print addresses.</summary>
    private static readonly string[] AddressTypes = ["IPAddress", "IPNetwork", "AddressFamily"];

    [Theory]
    [InlineData(typeof(Topology))]
    [InlineData(typeof(Compilation))]
    [InlineData(typeof(ObservedCluster))]
    [InlineData(typeof(Auditor))]
    [InlineData(typeof(SecretsUpdater))]
    public void a_library_references_no_networking_code(Type of)
    {
        using var file = new PEReader(File.OpenRead(of.Assembly.Location));
        var reader = file.GetMetadataReader();
        var used = reader
            .TypeReferences.Select(reader.GetTypeReference)
            .Select(t => (Space: reader.GetString(t.Namespace), Name: reader.GetString(t.Name)))
            .Where(t => t.Space.StartsWith("System.Net", StringComparison.Ordinal))
            .ToList();
        Assert.All(used, t => Assert.Contains(t.Name, AddressTypes));
    }

    /// <summary>The launchers talk to the engine through a Unix socket, which needs none of these types.</summary>
    [Fact]
    public void only_audit_and_import_reach_code_that_connects()
    {
        const string types = @"Http[A-Z]|(Tcp|Udp|Api)Client|(IP|Dns)EndPoint|\bDns\.|ClusterReader";
        var source = Repository.PathOf("src/ConsulGen.Cli");
        var connecting = Directory
            .GetFiles(source, "*.cs", SearchOption.AllDirectories)
            .Where(file => Regex.IsMatch(File.ReadAllText(file), types));
        Assert.Equal(
            ["AuditCommand.cs", "ClusterImport.cs"],
            connecting.Select(Path.GetFileName).Order(StringComparer.Ordinal)
        );
    }

    [ConditionalTheory(Needs.Namespaces, "bash", "git")]
    [InlineData("build inventories/production.yml --check")]
    [InlineData("check inventories/production.yml")]
    public void builds_the_committed_bundle_without_a_network(string command)
    {
        var line = $"cd '{Repository.Root}' && exec {Tool.Command} {command}";
        var ran = Namespaces.Bash(
            $"[[ ! -s /proc/self/net/route || $(wc -l </proc/self/net/route) == 1 ]] || exit 99; {line}"
        );
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }
}
