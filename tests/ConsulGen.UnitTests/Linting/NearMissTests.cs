namespace ConsulGen.Tests.Linting;

/// <summary>Mistakes, each with a similar setting that works: <c>near-misses.tsv</c>.</summary>
public sealed class NearMissTests
{
    public static TheoryData<string> Rows =>
        [
            .. File.ReadLines(Repository.PathOf("tests/ConsulGen.UnitTests/Linting/near-misses.tsv"))
                .Where(l => l[0] != '#'),
        ];

    [Theory]
    [MemberData(nameof(Rows))]
    public void only_the_mistake_is_reported(string row)
    {
        var columns = row.Split('\t');
        var (rule, text, keys, wrong, right) = (columns[0], columns[1], columns[2], columns[3], columns[4]);

        Assert.Contains(Lint(keys, wrong), f =>
            f.Rule == rule && (f.Message + f.Help).Contains(text, StringComparison.Ordinal)
        );
        Assert.DoesNotContain(Lint(keys, right), f => f.Rule == rule || f.Rule == "yaml-syntax");
    }

    [Fact]
    public void a_secret_is_not_a_configuration_entry() =>
        Assert.Contains(Lint("config_entries: [%]", "{ secret: a }"), f => f.Severity == Severity.Error);

    [Fact]
    public void an_upgrade_to_consul_1_9_does_not_suggest_envoy_1_13_0() =>
        Assert.Equal(
            "1.13.1 to 1.14",
            EnvoyVersions.For(new(1, 8, 2))?.Intersect(EnvoyVersions.For(new(1, 9, 0))!)?.ToString()
        );

    [Theory]
    [InlineData(20, 2, "1.28 to 1.31")]
    [InlineData(20, 3, "1.28 to 1.33")]
    [InlineData(21, 1, "1.28 to 1.33")]
    [InlineData(21, 2, "1.31 to 1.33")]
    [InlineData(22, 1, "1.32 to 1.35")]
    [InlineData(22, 7, "1.33 to 1.35")]
    public void a_patch_of_consul_changes_the_envoy_releases(int minor, int patch, string expected) =>
        Assert.Equal(expected, EnvoyVersions.For(new(1, minor, patch))?.ToString());

    private static ImmutableArray<Finding> Lint(string keys, string value)
    {
        const string hosts =
            "{ dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }, "
            + "dc2: { servers: { hosts: { b: { address: 10.1.0.1 } } } } }";
        var datacenters = keys.Contains("datacenters: ", StringComparison.Ordinal) ? "" : $", datacenters: {hosts}";
        return Inputs.Compile($"{{ {keys.Replace("%", value, StringComparison.Ordinal)}{datacenters} }}").Findings;
    }
}
