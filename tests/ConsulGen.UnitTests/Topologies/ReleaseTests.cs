using System.Reflection;

namespace ConsulGen.Tests.Topologies;

/// <summary>The table of Consul's releases.</summary>
public class ReleaseTests
{
    /// <summary>Newer patches and releases than those in the table can exist.</summary>
    [Theory]
    [InlineData("1.20.99", false)]
    [InlineData("1.25.0", false)]
    [InlineData("1.23.0", false)]
    [InlineData("1.9.99", false)]
    [InlineData("1.9.18+ent", false)]
    [InlineData("1.2.5", false)]
    [InlineData("9.0.0", false)]
    [InlineData("1.21.14", false)]
    [InlineData("1.21.14+ent", true)]
    [InlineData("1.21.14+ent.fips1403", true)]
    [InlineData("1.21.19+ent", true)]
    [InlineData("1.21.99+ent", false)]
    [InlineData("1.22.7", true)]
    public void a_release_exists_or_not(string version, bool exists) =>
        Assert.Equal(exists, ReleaseLine.CanExist(Version(version)));

    [Fact]
    public void releases_after_the_newest_can_exist()
    {
        var newest = ConsulVersion.Newest;
        Assert.Equal((newest.Major, newest.Minor), (ReleaseLine.All[^1].Major, ReleaseLine.All[^1].Minor));
        Assert.True(ReleaseLine.CanExist(FutureRelease.Patch));
        Assert.True(ReleaseLine.CanExist(FutureRelease.Minor));
        Assert.True(ReleaseLine.CanExist(new ConsulVersion(newest.Major + 1, 0, 0)));
        Assert.False(ReleaseLine.CanExist(newest with { Minor = newest.Minor + 8, Patch = 0 }));
    }

    /// <summary><c>lint</c> accepts releases that only another table contains.</summary>
    [Fact]
    public void all_releases_in_the_tables_exist()
    {
        string[] separators = [", ", " and "];
        var named = Features
            .SelectMany(f => new[] { f.Since, f.Until })
            .Concat(AgentKeys.Instance.All.Select(k => k.Since))
            .Concat(KnownIssue.All.SelectMany(f => new[] { f.Since, f.FixedIn }))
            .OfType<FirstReleases>()
            .SelectMany(r => r.ToString().Split(separators, StringSplitOptions.None))
            .Select(ConsulVersion.Parse)
            .OfType<ConsulVersion>()
            .Concat(UpgradePath.Lines)
            .Append(ConsulVersion.Newest)
            .Append(ConsulVersion.Recommended);
        Assert.All(named, v => Assert.True(ReleaseLine.CanExist(v with { Edition = "ent" }), v.ToString()));
        Assert.All(ReleaseLine.All, l => Assert.True(l.Community <= l.Enterprise));
    }

    [Theory]
    [InlineData("1.20.99", "1.20.6")]
    [InlineData("1.20.99+ent", "1.20.13+ent")]
    [InlineData("1.25.0", "1.22.7")]
    public void help_names_the_nearest_release(string version, string nearest) =>
        Assert.Equal(nearest, ReleaseLine.NearestTo(Version(version)).ToString());

    [Theory]
    [InlineData("1.15.11", "Upgrade to Consul 1.17.4, then 1.19.2, then 1.21.5, then 2.0.4, then 2.1.1.")]
    [InlineData("2.0.4", "Upgrade to Consul 2.1.1.")]
    [InlineData("1.15.11+ent", "Upgrade to Consul 1.18.22+ent, then 1.21.20+ent.")]
    [InlineData("1.22.12+ent", "Upgrade to Consul 2.0.4+ent.")]
    [InlineData("1.21.18+ent", null)]
    [InlineData("2.0.4+ent", null)]
    [InlineData("2.1.0", null)]
    [InlineData("NEXT_MINOR", null)]
    [InlineData("1.20.99", null)]
    public void support_depends_on_the_line_and_the_edition(string version, string? help)
    {
        var inventory = $"consul: {{ version: {FutureRelease.Fill(version)} }}\n"
            + "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }";

        var finding = Inputs.CompileWithAge(inventory).Findings.SingleOrDefault(f => f.Rule == "unmaintained-release");

        Assert.Equal(help, finding?.Help);
    }

    [Fact]
    public void init_writes_a_supported_release() =>
        Assert.True(ReleaseLine.Find(ConsulVersion.Recommended)?.IsSupported(isEnterprise: false));

    [Fact]
    public void the_newest_release_is_the_last_one_of_the_table() =>
        Assert.Equal(ConsulVersion.Newest, ReleaseLine.All[^1].LastRelease(null));

    [Theory]
    [InlineData("2.0.4+ent.fips1402", "Write `2.0.4+ent.fips1403`.")]
    [InlineData("2.0.3+ent.fips1403", "Write `2.0.3+ent.fips1402`.")]
    [InlineData("2.0.4+ent.fips1403", null)]
    [InlineData("1.20.13+ent.fips1402", null)]
    public void a_fips_build_has_the_name_of_its_release(string version, string? help)
    {
        var inventory = $"consul: {{ version: {version} }}\n"
            + "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }";
        Assert.Equal(help, Inputs.Findings(inventory).SingleOrDefault(f => f.Rule == "unknown-release")?.Help);
    }

    /// <summary>People copy these. Only the examples that say that their Consul is old may differ.</summary>
    [Fact]
    public void the_guides_and_examples_have_the_recommended_release()
    {
        string[] directories = ["docs", "inventories", "src/ConsulGen.Cli/Examples"];
        var behind =
            from path in directories
                .SelectMany(name => Directory.GetFiles(Repository.PathOf(name), "*", SearchOption.AllDirectories))
                .Append(Repository.PathOf("README.md"))
            let text = File.ReadAllText(path)
            from match in Regex.Matches(text, @"(?<!\w)version: (?<version>\d+\.\d+\.\d+)(?=[\s,])")
            let version = match.Groups["version"].Value
            where version != $"{ConsulVersion.Recommended}"
            where !text.Contains($"Consul {version} is old", StringComparison.Ordinal)
            select $"{path}: {version}";
        Assert.Empty(behind);
    }

    private static IEnumerable<Feature> Features =>
        typeof(Feature)
            .GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(f => f.GetValue(null))
            .OfType<Feature>();

    [Theory]
    [InlineData("1.11.10", false)]
    [InlineData("1.11.11", true)]
    [InlineData("1.12.5", false)]
    [InlineData("1.12.6", true)]
    [InlineData("1.13.2", false)]
    [InlineData("1.13.3", true)]
    [InlineData("1.10.12", false)]
    [InlineData("1.14.0", true)]
    [InlineData("2.0.0", true)]
    public void a_backported_feature_is_checked_per_release_line(string version, bool expected) =>
        Assert.Equal(expected, FirstReleases.Parse("1.11.11, 1.12.6, 1.13.3").Include(Version(version)));

    [Theory]
    [InlineData("1.18.21", false)]
    [InlineData("1.18.21+ent", true)]
    [InlineData("1.19.0+ent", false)]
    [InlineData("1.22.5", true)]
    public void enterprise_backports_are_not_in_the_community_edition(string version, bool expected) =>
        Assert.Equal(expected, FirstReleases.Parse("1.18.21+ent, 1.22.5").Include(Version(version)));

    [Theory]
    [InlineData("1.13.2", "1.13.3")]
    [InlineData("1.12.1", "1.12.6")]
    [InlineData("1.10.0", "1.11.11")]
    public void the_suggested_release_is_in_the_same_line(string version, string expected) =>
        Assert.Equal(Version(expected), FirstReleases.Parse("1.11.11, 1.12.6, 1.13.3").FirstAfter(Version(version)));

    [Theory]
    [InlineData("")]
    [InlineData("1.12")]
    [InlineData("1.13.3, 1.12.6")]
    [InlineData("1.12.6, 1.12.7")]
    public void release_lists_are_sorted_and_have_one_release_per_line(string list) =>
        Assert.Throws<FormatException>(() => FirstReleases.Parse(list));

    [Fact]
    public void a_feature_begins_in_a_known_release_and_ends_later() =>
        Assert.All(Features, row =>
        {
            Assert.True(row.Until is null || row.Until.General > row.Since.Earliest);
            Assert.True(row.Since.General <= ConsulVersion.Newest);
        });

    private static ConsulVersion Version(string text) => ConsulVersion.Parse(text) ?? throw new ArgumentException(text);
}
