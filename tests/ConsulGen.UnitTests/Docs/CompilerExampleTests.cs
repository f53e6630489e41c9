namespace ConsulGen.Tests.Docs;

/// <summary>Runs the C# example of <c>docs/contributing/architecture.md</c>.</summary>
public sealed class CompilerExampleTests
{
    private const string OneServer = "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }\n";

    [Theory]
    [InlineData("acl: false\nconsul: { version: 1.22.7 }", "hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl")]
    [InlineData("consul: { versoin: 1.22.7 }", "line 2: unknown-key: ")]
    public void the_example_prints_findings_and_files(string line, string expected)
    {
        using var output = new StringWriter();
        Example(OneServer + line, output);
        Assert.Contains(expected, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void the_guide_shows_this_code()
    {
        var guide = File.ReadAllText(Repository.PathOf("docs/contributing/architecture.md"));
        var shown = guide.Split("```csharp\n")[1].Split("```")[0];
        var source = File.ReadAllText(Repository.PathOf("tests/ConsulGen.UnitTests/Docs/CompilerExampleTests.cs"));
        Assert.Contains(shown, source.Replace("\n        ", "\n", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    private static void Example(string yaml, TextWriter output)
    {
        var input = InventoryFiles.FromText("prod.yml", yaml);
        var compilation = InventoryCompiler.Compile(input, new CompileOptions { Profile = Profile.Dev });
        foreach (var finding in compilation.Findings)
            output.WriteLine($"line {finding.Span.Line}: {finding.Rule}: {finding.Message}");

        if (compilation is not CompiledInventory inventory || inventory.Build() is not { } bundle)
            return; // The inventory has errors.
        for (var part = 0; part < bundle.Parts; part++)
            foreach (var file in bundle.Part(part))
                output.WriteLine(file.Path);
    }
}
