using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Commands;

/// <summary>The program never uses the network, and works without one.</summary>
public class OfflineTests
{
    /// <summary>They only parse and print addresses.</summary>
    private static readonly string[] AddressTypes = ["IPAddress", "IPNetwork", "AddressFamily"];

    /// <summary>The launchers talk to the engine through a Unix socket. A network needs an <c>IPEndPoint</c>.</summary>
    private static readonly string[] UnixSocketTypes =
    [
        "EndPoint",
        "NetworkStream",
        "ProtocolType",
        "Socket",
        "SocketType",
        "UnixDomainSocketEndPoint",
    ];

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
        string[] allowed = of == typeof(CommandRunner) ? [.. AddressTypes, .. UnixSocketTypes] : AddressTypes;
        Assert.All(used, t => Assert.Contains(t.Name, allowed));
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
