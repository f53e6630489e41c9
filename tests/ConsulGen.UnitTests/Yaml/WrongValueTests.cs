namespace ConsulGen.Tests.Yaml;

/// <summary>Each typing mistake is reported once, at its own position.</summary>
public class WrongValueTests
{
    [Theory]
    [InlineData("consulgen: 1\nconsul:\n\tversion: 1.21.4\n", 3)]
    [InlineData("consulgen: 1\nname: x\nconsul:\n  user: consul\n  group: consul\n\tversion: 1.21.4\n", 6)]
    public void a_tab_is_reported_in_its_line(string inventory, int line)
    {
        var finding = Assert.Single(Inputs.Compile(inventory).Findings);
        Assert.Equal("yaml-syntax", finding.Rule);
        Assert.Equal(line, finding.Span.Line);
        Assert.Contains("tab", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void a_missing_value_is_reported_once()
    {
        var finding = Assert.Single(Inputs.Compile("consulgen:\ndatacenters: {}\n").Findings, f => f.Span.Line == 1);
        Assert.Equal(("value-not-allowed", "Use `1`."), (finding.Rule, finding.Help));
    }

    [Theory]
    [InlineData("999999999999999999999")]
    [InlineData("-999999999999999999999")]
    public void a_huge_number_is_out_of_range(string number)
    {
        const string Inventory = "datacenters: { dc1: { clients: { hosts: { a: { port_offset: NUMBER } } } } }\n";
        var findings = Inputs.Compile(Inventory.Replace("NUMBER", number, StringComparison.Ordinal)).Findings;
        var finding = Assert.Single(findings, f => f.Span.Length == number.Length);
        Assert.Equal("value-not-allowed", finding.Rule);
    }
}
