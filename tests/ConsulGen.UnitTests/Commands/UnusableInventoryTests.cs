namespace ConsulGen.Tests.Commands;

/// <summary>Commands that only read an inventory, with one that has no topology.</summary>
public class UnusableInventoryTests
{
    private const string Inventory = "datacenters: [\n";

    [Theory]
    [InlineData("inspect", "-")]
    [InlineData("simulate", "-")]
    public void its_findings_are_the_output(params string[] command)
    {
        var ran = Tool.RunWith(Inventory, command);
        Assert.Equal(2, ran.ExitCode);
        Assert.StartsWith("<stdin>:1:14: error yaml-syntax: ", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void findings_are_not_mixed_into_diagram_output()
    {
        var ran = Tool.RunWith(Inventory, "graph", "-");
        Assert.Equal((2, ""), (ran.ExitCode, ran.Out));
        Assert.StartsWith("<stdin>:1:14: error yaml-syntax: ", ran.Error, StringComparison.Ordinal);
    }
}
