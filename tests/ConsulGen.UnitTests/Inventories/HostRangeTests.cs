namespace ConsulGen.Tests.Inventories;

public class HostRangeTests
{
    [Theory]
    [InlineData("web[1:3]", "web1 web2 web3")]
    [InlineData("web[01:03]", "web01 web02 web03")]
    [InlineData("web[08:11]", "web08 web09 web10 web11")]
    [InlineData("[1:9:2]", "1 3 5 7 9")]
    [InlineData("[1:8:3]", "1 4 7")]
    [InlineData("db-[a:d:2].x", "db-a.x db-c.x")]
    [InlineData("r[1:2]-n[1:2]", "r1-n1 r1-n2 r2-n1 r2-n2")]
    [InlineData("[7:7]", "7")]
    [InlineData("10.0.[0:1].[1:2]", "10.0.0.1 10.0.0.2 10.0.1.1 10.0.1.2")]
    public void expands_a_range(string text, string names)
    {
        var range = HostRange.Parse(text);
        Assert.NotNull(range);
        Assert.Equal(names.Split(' '), Enumerable.Range(0, (int)range.Count).Select(i => range[i]));
    }

    [Theory]
    [InlineData("web")]
    [InlineData("web[]")]
    [InlineData("web[1]")]
    [InlineData("web[3:1]")]
    [InlineData("web[1:3:0]")]
    [InlineData("web[1:2:3:4]")]
    [InlineData("web[a:3]")]
    [InlineData("web[Z:a]")]
    [InlineData("[::1]:8301")]
    [InlineData("[fd00::1]")]
    [InlineData("web[1:3")]
    [InlineData("web[99999999999:1]")]
    public void other_text_is_not_a_range(string text) => Assert.Null(HostRange.Parse(text));

    /// <summary>Each host gets one value if either text combines several ranges.</summary>
    [Theory]
    [InlineData("web[1:4000]", "10.[0:3].[0:9].[1:100]", true)]
    [InlineData("web[0001:4000]", "10.[0:3].[0:9].[1:100]", true)]
    [InlineData("web[1:512]", "10.0.[0:1].[0:255]", true)]
    [InlineData("web[1:9:2]", "10.0.0.[11:15]", true)]
    [InlineData("r[1:2]-n[1:3]", "10.0.0.[1:6]", true)]
    [InlineData("r[1:2]-n[1:3]", "10.0.[1:2].[1:3]", true)]
    [InlineData("r[1:2]-n[1:3]", "10.0.[7:7].[1:6]", true)]
    [InlineData("r[1:2]-n[1:3]", "10.0.[1:3].[1:2]", false)]
    [InlineData("web[1:4000]", "10.[0:3].[0:9].[1:99]", false)]
    [InlineData("web[1:9:2]", "10.0.0.[1:9]", false)]
    [InlineData("web[01:10]", "10.0.0.[0:10]", false)]
    public void pairs_names_with_addresses(string key, string value, bool isInStep) =>
        Assert.Equal(isInStep, HostRange.Parse(value)!.CanPairWith(HostRange.Parse(key)!));

    [Fact]
    public void a_huge_range_is_counted_without_expanding_it() =>
        Assert.Equal(int.MaxValue, HostRange.Parse("[0:999999999][0:999999999][0:999999999]")?.Count);
}
