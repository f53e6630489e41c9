namespace ConsulGen.Tests.Linting;

/// <summary>
/// Consul's own checks of its configuration, and the rule that reports each of them: <c>validation-facts.tsv</c>.
/// </summary>
public sealed class ValidationFactTests
{
    private static readonly IReadOnlyList<string[]> Rows =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.UnitTests/Linting/validation-facts.tsv"))
            .Where(l => l.Length > 0 && l[0] != '#')
            .Select(l => l.Split('\t')),
    ];

    /// <summary>If the row has no example of its own, the test of the rule's page shows that the rule works.</summary>
    [Fact]
    public void the_rule_of_a_check_reports_it() =>
        Assert.All(Rows.Where(r => r[2] != "-"), row =>
        {
            var reported =
                row[4] == "page"
                    ? RuleCatalog.All.Keys
                    : Inputs.Compile(Inventory(row[4])).Findings.Select(f => f.Rule);
            Assert.Empty(row[2].Split(' ').Except(reported));
        });

    /// <summary>Adds a version and hosts if the example has none.</summary>
    private static string Inventory(string example)
    {
        const string hosts =
            "{ dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } }, clients: { hosts: { c: { "
            + "address: 10.0.1.1 } } } } }";
        var version = example.Contains("consul: { version: ", StringComparison.Ordinal)
            ? ""
            : "consul: { version: 1.21.4 }, ";
        var datacenters = example.StartsWith("datacenters: ", StringComparison.Ordinal)
            ? ""
            : $", datacenters: {hosts}";
        return $"{{ {version}{example}{datacenters} }}";
    }
}
