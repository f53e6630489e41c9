namespace ConsulGen.Tests.Commands;

/// <summary>An inventory that has no topology.</summary>
public class UnusableInventoryTests
{
    [Fact]
    public void inspect_prints_its_findings()
    {
        var ran = Tool.RunWith("datacenters: [\n", "inspect", "-");
        Assert.Equal(2, ran.ExitCode);
        Assert.StartsWith("<stdin>:1:14: error yaml-syntax: ", ran.Out, StringComparison.Ordinal);
    }
}
