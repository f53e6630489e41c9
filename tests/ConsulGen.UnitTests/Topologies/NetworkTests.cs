namespace ConsulGen.Tests.Topologies;

public class NetworkTests
{
    [Theory]
    [InlineData("10.0.0.1 10.0.0.0 10.0.0.3 10.0.0.2 10.0.0.4", "10.0.0.0/30 10.0.0.4")]
    [InlineData("10.0.0.0/8 10.1.0.0/16 10.9.9.9", "10.0.0.0/8")]
    [InlineData("10.1.0.0/16 10.0.0.0/16", "10.0.0.0/15")]
    [InlineData("10.0.0.0/24 10.0.2.0/24", "10.0.0.0/24 10.0.2.0/24")]
    [InlineData("10.9.0.5/32", "10.9.0.5")]
    [InlineData("0.0.0.0/0 10.0.0.1 255.255.255.255", "0.0.0.0/0")]
    [InlineData("0.0.0.0/1 128.0.0.0/1", "0.0.0.0/0")]
    [InlineData("::/0 ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "::/0")]
    [InlineData("2001:DB8::/32 fd00::1/128 2001:db8:1::/48", "2001:db8::/32 fd00::1")]
    [InlineData("::ffff:10.0.0.0/104 10.1.0.0/16 ::ffff:192.0.2.1", "10.0.0.0/8 192.0.2.1")]
    [InlineData("fd00::1 10.0.0.1", "10.0.0.1 fd00::1")]
    [InlineData("server1.example.com any", "")]
    public void cover_returns_the_fewest_canonical_networks(string sources, string networks) =>
        Assert.Equal(networks, string.Join(' ', Network.Aggregate(sources.Split(' '))));

    [Theory]
    [InlineData("10.0.0.1 10.0.0.2 10.0.0.3", "10.0.0.1-10.0.0.3")]
    [InlineData("10.0.0.3 10.0.0.2", "10.0.0.2/31")]
    [InlineData("10.0.0.0/24 10.0.1.0 10.0.1.2", "10.0.0.0-10.0.1.0 10.0.1.2")]
    [InlineData("255.255.255.254 255.255.255.255 ::", "255.255.255.254/31 ::")]
    [InlineData("fd00::1 fd00::2 fd00::3 10.0.0.0/8", "10.0.0.0/8 fd00::1-fd00::3")]
    public void ranges_returns_addresses_in_a_row_as_one_range(string sources, string ranges) =>
        Assert.Equal(ranges, string.Join(' ', Network.Ranges(sources.Split(' '))));
}
