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
    [InlineData("1.7.3", null)]
    [InlineData("1.15.0", "1.21 to 1.24")]
    [InlineData("1.15.11", "1.22 to 1.28")]
    [InlineData("1.20.2", "1.28 to 1.31")]
    [InlineData("1.21.1", "1.28 to 1.33")]
    [InlineData("1.21.2", "1.31 to 1.33")]
    [InlineData("1.22.2", "1.33 to 1.35")]
    [InlineData("2.0.0", "1.34 to 1.37")]
    [InlineData("2.1.0", "1.36 to 1.39")]
    [InlineData("2.1.1", "1.36 to 1.40")]
    [InlineData("3.0.0", null)]
    public void a_patch_of_consul_changes_the_envoy_releases(string version, string? expected) =>
        Assert.Equal(expected, EnvoyVersions.For(ConsulVersion.Parse(version)!.Value)?.ToString());

    private static ImmutableArray<Finding> Lint(string keys, string value)
    {
        const string hosts =
            "{ dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }, "
            + "dc2: { servers: { hosts: { b: { address: 10.1.0.1 } } } } }";
        var datacenters = keys.Contains("datacenters: ", StringComparison.Ordinal) ? "" : $", datacenters: {hosts}";
        return Inputs.Compile($"{{ {keys.Replace("%", value, StringComparison.Ordinal)}{datacenters} }}").Findings;
    }
}
