namespace ConsulGen.Tests.Planning;

public sealed class UpgradePathTests
{
    [Theory]
    [InlineData("1.8.4", "1.8.19", "1.8.19")]
    [InlineData("1.8.4", "1.10.11", "1.10.11")]
    [InlineData("1.2.4", "1.6.5", "1.6.5")]
    [InlineData("1.2.4", "1.5.3", "1.4.5, 1.5.3")]
    [InlineData("1.6.5", "1.10.11", "1.6.10, 1.8.19, 1.10.11")]
    [InlineData("1.8.4", "1.21.4", "1.8.19, 1.10.12, 1.12.9, 1.14.11, 1.16.7, 1.18.2, 1.20.6, 1.21.4")]
    [InlineData("1.1.0", "1.12.3", "1.2.4, 1.6.10, 1.8.19, 1.10.12, 1.12.3")]
    [InlineData("1.11.2", "1.16.6", "1.13.9, 1.15.11, 1.16.6")]
    [InlineData("1.15.4+ent", "1.18.2+ent", "1.18.2+ent")]
    [InlineData("1.15.4", "1.18.2", "1.17.4, 1.18.2")]
    [InlineData("1.20.1", "2.0.0", "1.22.7, 2.0.0")]
    [InlineData("1.21.4", "2.0.0", "2.0.0")]
    [InlineData("1.21.4", "2.1.0", "2.0.4, 2.1.0")]
    [InlineData("1.16.3+ent", "1.19.2+ent", "1.18.22+ent, 1.19.2+ent")]
    [InlineData("1.15.4+ent", "1.19.2+ent", "1.18.22+ent, 1.19.2+ent")]
    [InlineData("1.20.2+ent", "2.0.4+ent", "1.21.20+ent, 2.0.4+ent")]
    [InlineData("1.21.2+ent", "2.0.4+ent", "1.21.20+ent, 2.0.4+ent")]
    [InlineData("1.21.7+ent", "2.0.4+ent", "2.0.4+ent")]
    [InlineData("1.21.7+ent", "2.1.0+ent", "2.0.4+ent, 2.1.0+ent")]
    [InlineData("1.15.4+ent", "2.1.0+ent", "1.18.22+ent, 1.21.20+ent, 2.0.4+ent, 2.1.0+ent")]
    [InlineData("1.20.2+ent.fips1402", "2.0.4+ent.fips1403", "1.21.20+ent.fips1403, 2.0.4+ent.fips1403")]
    public void the_hops_are_the_documented_ones(string from, string to, string hops) =>
        Assert.Equal(hops, string.Join(", ", UpgradePath.FindHops(Version(from), Version(to)).Select(h => h.To)));

    [Fact]
    public void steps_beyond_the_newest_release_do_not_count()
    {
        var far = FutureRelease.Minor with { Minor = FutureRelease.Minor.Minor + 4 };
        Assert.Single(UpgradePath.FindHops(ConsulVersion.Newest, far));
    }

    [Theory]
    [InlineData("1.1.0")]
    [InlineData("1.2.3")]
    [InlineData("1.3.1")]
    [InlineData("1.6.9")]
    [InlineData("1.9.17")]
    [InlineData("1.13.8")]
    [InlineData("1.13.8+ent")]
    [InlineData("1.21.0+ent")]
    public void each_hop_begins_where_the_one_before_ended_and_none_is_too_long(string from)
    {
        var hops = UpgradePath.FindHops(Version(from), Version("2.1.0") with { Edition = Version(from).Edition });

        Assert.Equal(hops.Skip(1).Select(h => h.From), hops.SkipLast(1).Select(h => h.To));
        Assert.All(hops, h => Assert.False(UpgradePath.AreTooFarApart(h.From, h.To), $"{h}"));
        Assert.All(hops, h => Assert.True(h.From < h.To, $"{h}"));
    }

    [Theory]
    [InlineData("1.9.0", true)]
    [InlineData("1.8.4", false)]
    [InlineData("1.10.11", true)]
    [InlineData("1.10.12", false)]
    public void a_hop_crosses_what_is_newer_than_its_start_up_to_its_end(string release, bool crossed) =>
        Assert.Equal(crossed, UpgradePath.FindHops(Version("1.8.4"), Version("1.10.11"))[0].Crosses(Version(release)));

    [Theory]
    [InlineData("1.21.4", "1.19.0")]
    [InlineData("1.21.4+ent", "1.18.0")]
    [InlineData("1.20.4+ent", "1.18.0")]
    [InlineData("2.0.4", "1.21.0")]
    [InlineData("2.0.4+ent", "1.21.7")]
    [InlineData("2.1.0+ent", "1.22.0")]
    public void the_engine_gets_the_oldest_release_that_can_upgrade(string release, string oldest) =>
        Assert.Equal(oldest, UpgradePath.OldestSource(Version(release)).ToString());

    private static ConsulVersion Version(string text) =>
        ConsulVersion.Parse(text) ?? throw new ArgumentException(text, nameof(text));
}
