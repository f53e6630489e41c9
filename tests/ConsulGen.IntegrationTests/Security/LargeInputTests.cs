using System.Diagnostics;

namespace ConsulGen.Tests.Security;

/// <summary>Very large inputs take seconds and not minutes.</summary>
public class LargeInputTests
{
    /// <summary>Comparing all items with each other would take minutes here.</summary>
    [ConditionalTheory(Needs.Time)]
    [InlineData("agent: { client_addr: \"@\" }", " ")]
    [InlineData("agent: { retry_join: [@] }", ", ")]
    [InlineData("services: { web: { port: 80, tags: [@] } }", ", ")]
    [InlineData("services: { web: { port: 80, meta: { @: x } } }", ": x, ", '.', 15_000)]
    [InlineData("services: { @: { port: 80 } }", ": { port: 80 }, ", '-', 15_000)]
    public void tens_of_thousands_of_entries_are_read_quickly(
        string line,
        string between,
        char dot = '.',
        int count = 20_000
    )
    {
        var many = string.Join(
            between,
            Enumerable.Range(0, count).Select(i => string.Join(dot, 10, i >> 16, (i >> 8) & 255, i & 255))
        );
        var result = Tool.RunWith(
            $$"""
            consul: { version: 1.21.4 }
            {{line.Replace("@", many, StringComparison.Ordinal)}}
            datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }

            """,
            "lint",
            "-"
        );
        // The last finding, or the last one within the limit.
        Assert.Matches("single-server|inventory-too-large", result.Out);
    }

    /// <summary>Very large and deeply nested inputs end with a finding.</summary>
    [ConditionalTheory(Needs.Time)]
    [InlineData("a.hcl", "a = ", "[", 200_000, "", "config-syntax")]
    [InlineData("a.hcl", "", "a {", 200_000, "", "config-syntax")]
    [InlineData("a.hcl", "", "a ", 200_000, "", "config-syntax")]
    [InlineData("a.json", "{\"a\":", "[", 200_000, "", "config-syntax")]
    [InlineData("a.json", "", "{\"a\":", 200_000, "", "config-syntax")]
    [InlineData("a.hcl", "", "a {}\n", 600_000, "", "config-syntax")]
    [InlineData("a.json", "{\"a\":[", "1,", 600_000, "1]}", "config-syntax")]
    [InlineData("a.hcl", "a = \"", "${", 200_000, "\"", "config-syntax")]
    [InlineData("a.hcl", "a = <<E\n", "E \n", 300_000, "", "config-syntax")]
    public void a_configuration_file_of_any_size_ends_with_a_finding(
        string name,
        string before,
        string piece,
        int times,
        string after,
        string rule
    )
    {
        var text = before + string.Concat(Enumerable.Repeat(piece, times)) + after;
        var clock = Stopwatch.StartNew();
        Assert.Equal(rule, Assert.Single(Found(name, text)).Rule);
        Assert.True(clock.Elapsed < TimeSpan.FromMinutes(2), clock.Elapsed.ToString());
    }

    private static IReadOnlyList<Finding> Found(string name, string text)
    {
        var findings = new FindingBag();
        var read = ConfigText.Read(new SourceText(name, text), findings);
        Assert.Equal(read is null, findings.Findings.Any(f => f.Rule == ConfigText.SyntaxRule));
        return findings.Findings;
    }
}
