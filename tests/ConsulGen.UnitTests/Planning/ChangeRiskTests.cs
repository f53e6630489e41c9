using ConsulGen.Core.Linting.Engine;
using ConsulGen.Core.Planning.Catalog;
using ConsulGen.Tests.Support;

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
}
