namespace ConsulGen.Tests.Commands;

public sealed class KeyFileTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void a_file_reaches_the_bundle_as_it_is()
    {
        const string Text = "${kept} é\r\n\t\"quoted\"\n";
        _scratch.Write("values/a.txt", Text);
        Assert.Equal(0, Tool.Run("build", WriteInventory("values/a.txt"), "-o", _scratch["out"]).ExitCode);
        var keys = JsonNode.Parse(File.ReadAllText(_scratch["out/prod/cluster/dc1/kv.json"]))!;
        Assert.Equal(Text, (string?)keys["managed"]!["a"]);
    }

    [Theory]
    [InlineData("keys/gossip.key", "in a directory of secrets")]
    [InlineData("keys/hosts/dc1/s1-key.pem", "in a directory of secrets")]
    [InlineData("../other.txt", "not in the inventory's directory")]
    [InlineData("ansible/.vault-password", "A hidden file")]
    [InlineData("missing.txt", "There is no file")]
    [InlineData("large.txt", "more than 390000 bytes")]
    public void other_files_are_findings(string file, string reason)
    {
        foreach (var name in (string[])["index.json", "gossip.key", "hosts/dc1/s1-key.pem"])
            _scratch.Write("keys/" + name, "harmless");
        _scratch.Write("large.txt", new string('é', 195_001));
        var lint = Tool.Run("lint", WriteInventory(file));
        Assert.Equal(1, lint.ExitCode);
        Assert.Contains(reason, lint.Out, StringComparison.Ordinal);
    }

    private string WriteInventory(string file) =>
        _scratch.Write(
            "prod.yml",
            $"kv: {{ a: {{ file: {file} }} }}\n"
                + "consul: { version: 2.1.0 }\n"
                + "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }\n"
        );
}
