namespace ConsulGen.Tests.Planning;

/// <summary>
/// Changes that can break a cluster, with the risks or rules that report them: <c>change-risks.tsv</c>.
/// </summary>
public class ChangeRiskTests
{
    private static readonly (string Id, string Change, string[] Rules)[] Rows =
    [
        .. File.ReadAllLines(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/change-risks.tsv"))
            .Select(l => l.Split('\t'))
            .Select(c => (c[0], c[1], c[2].Split(' '))),
    ];

    [Fact]
    public void the_rows_are_numbered_without_a_gap() =>
        Assert.Equal(
            Enumerable.Range(1, Rows.Length).Select(i => FormattableString.Invariant($"C{i}")),
            Rows.Select(r => r.Id)
        );

    /// <summary>The tests of the pages show that these rules work.</summary>
    [Fact]
    public void every_change_names_rules_that_exist() =>
        Assert.Empty(Rows.SelectMany(r => r.Rules).Except(RuleCatalog.All.Keys).Except(RiskCatalog.All.Keys));

    [Fact]
    public void every_risk_has_a_change() => Assert.Empty(RiskCatalog.All.Keys.Except(Rows.SelectMany(r => r.Rules)));

    public static TheoryData<string> NearMisses =>
        [
            .. File.ReadLines(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/near-misses.tsv"))
                .Where(l => l[0] != '#'),
        ];

    [Theory]
    [MemberData(nameof(NearMisses))]
    public void only_the_risky_change_is_reported(string row)
    {
        var columns = row.Split('\t');
        var (rule, text, keys, old) = (columns[0], columns[1], columns[2], columns[3]);

        Assert.True(IsReported(columns[4]));
        Assert.False(IsReported(columns[5]));

        bool IsReported(string value) =>
            RiskPage
                .Plan(Inventory(old), Inventory(value))
                .Risks.Any(r => r.Rule == rule && (r.Message + r.Help).Contains(text, StringComparison.Ordinal));

        string Inventory(string value) =>
            $"{{ {keys.Replace("%", value, StringComparison.Ordinal)}, datacenters: {{ "
            + "dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }, "
            + "dc2: { servers: { hosts: { b: { address: 10.1.0.1 } } } } } }";
    }
}
