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

    [Fact]
    public void a_check_has_a_rule_or_a_reason_to_have_none() =>
        Assert.All(Rows, row =>
        {
            Assert.Equal(5, row.Length);
            Assert.InRange(row[1].Length, 10, 110);
            Assert.True(row[2] == "-" ? row[3].Length > 10 : row[3] == "-", "either rules or a reason");
            Assert.False(row[3].StartsWith("open", StringComparison.Ordinal), "a rule is missing");
            Assert.Equal(row[2] == "-", row[4] == "-");
        });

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

    [Fact]
    public void every_area_is_numbered_without_a_gap()
    {
        var areas = Rows.Select(r => Regex.Match(r[0], "^([A-Z])([1-9][0-9]*)$"))
            .GroupBy(m => m.Groups[1].Value, StringComparer.Ordinal)
            .ToList();

        Assert.Equal(["P", "I", "B", "A", "O", "G", "L", "T", "S", "X"], areas.Select(a => a.Key));
        Assert.All(areas, area =>
            Assert.Equal(
                Enumerable.Range(1, area.Count()),
                area.Select(m => int.Parse(m.Groups[2].Value, CultureInfo.InvariantCulture))
            )
        );
    }
}
