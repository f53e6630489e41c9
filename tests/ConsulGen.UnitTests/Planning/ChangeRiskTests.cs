namespace ConsulGen.Tests.Planning;

/// <summary>Changes that can break a cluster, each with a similar one that is safe: <c>near-misses.tsv</c>.</summary>
public class ChangeRiskTests
{
    /// <summary>The top-level keys for a row that doesn't have them itself.</summary>
    private static readonly string[] Defaults =
    [
        "secrets: { a: { env: A }, b: { env: B }, c: { env: C }, t: { env: T } }",
        "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }, "
            + "dc2: { servers: { hosts: { b: { address: 10.1.0.1 } } } } }",
    ];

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

        string Inventory(string value)
        {
            var own = keys.Replace("%", value, StringComparison.Ordinal);
            var defaults = Defaults.Where(line => !own.Contains(line.Split(' ')[0], StringComparison.Ordinal));
            return $"{{ {string.Join(", ", defaults.Prepend(own))} }}";
        }
    }
}
