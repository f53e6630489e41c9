using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Commands;

/// <summary>The program never uses the network, and works without one.</summary>
public class OfflineTests
{
    [Theory]
    [InlineData(typeof(Topology))]
    [InlineData(typeof(Compilation))]
    [InlineData(typeof(CommandRunner))]
    public void the_program_references_no_networking_code(Type of)
    {
        using var file = new PEReader(File.OpenRead(of.Assembly.Location));
        var reader = file.GetMetadataReader();
        var used = reader
            .TypeReferences.Select(reader.GetTypeReference)
            .Select(t => (Space: reader.GetString(t.Namespace), Name: reader.GetString(t.Name)))
            .Where(t => t.Space.StartsWith("System.Net", StringComparison.Ordinal))
            .ToList();
        // Uses only types that parse and print addresses.
        Assert.All(used, t =>
            Assert.Contains(
                $"{t.Space}.{t.Name}",
                (string[])["System.Net.IPAddress", "System.Net.IPNetwork", "System.Net.Sockets.AddressFamily"]
            )
        );
    }

    [NamespaceTheory("bash")]
    [InlineData("build inventories/production.yml --check")]
    public void builds_the_committed_bundle_without_a_network(string command)
    {
        var line = $"cd '{Repository.Root}' && exec {StreamTests.Command} {command}";
        var ran = NamespaceTheoryAttribute.Bash(
            $"[[ ! -s /proc/self/net/route || $(wc -l </proc/self/net/route) == 1 ]] || exit 99; {line}"
        );
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }
}
