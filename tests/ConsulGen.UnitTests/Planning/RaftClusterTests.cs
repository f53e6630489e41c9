namespace ConsulGen.Tests.Planning;

public class RaftClusterTests
{
    public static TheoryData<string> QuorumCases => [.. CaseTable.ReadRows("quorum")];

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(2, 2, 0)]
    [InlineData(3, 2, 1)]
    [InlineData(4, 3, 1)]
    [InlineData(5, 3, 2)]
    [InlineData(7, 4, 3)]
    public void a_majority_of_the_voters_is_a_quorum(int voters, int quorum, int tolerance)
    {
        var cluster = Of(voters);

        Assert.Equal((quorum, tolerance, true), (cluster.Quorum, new Quorum(voters).Tolerance, cluster.HasQuorum));
    }

    [Fact]
    public void only_the_first_server_votes_as_soon_as_it_joins()
    {
        Assert.Equal(3, Of(3).Join("new").Voters);
        Assert.Equal(4, Of(3).Join("new").Promote("new").Voters);
        Assert.Equal(1, RaftCluster.Empty.Join("new").Voters);
    }

    [Fact]
    public void one_server_of_a_redundancy_zone_votes_and_another_takes_over_when_it_leaves()
    {
        var cluster = RaftCluster.Empty.Join("a", "zone1").Join("b", "zone1").Promote("b");

        Assert.Equal(1, cluster.Voters);
        Assert.Equal(2, cluster.Join("c", "zone2").Promote("c").Voters);
        Assert.True(cluster.Leave("a").Servers["b"].IsVoter);
    }

    [Fact]
    public void stopped_servers_count_for_the_quorum_and_removed_ones_do_not()
    {
        Assert.False(Of(3).Stop("1").Stop("2").HasQuorum);
        Assert.True(Of(3).Leave("1").Leave("2").HasQuorum);
        Assert.Equal(
            (2, 2),
            (Of(3).Stop("1").Stop("2").Leave("2").Voters, Of(3).Stop("2").Leave("2").RunningVoters)
        );
        Assert.False(RaftCluster.Empty.HasQuorum);
    }

    [Theory]
    [MemberData(nameof(QuorumCases))]
    public void a_server_stops_or_leaves_as_the_shared_table_says(string row)
    {
        if (row.Split('\t') is not [var act, _, var server, var healthy, var down, var answer, var except, _])
            throw new FormatException(row);
        var cluster = Of(CaseTable.ParseNumber(healthy) + CaseTable.ParseNumber(down));
        foreach (var name in cluster.Servers.Keys.Take(CaseTable.ParseNumber(down)))
            cluster = cluster.Stop(name);
        cluster = cluster.Join("own");
        if (server != "non-voter")
            cluster = cluster.Promote("own");
        if (server == "down")
            cluster = cluster.Stop("own");

        var without = act == "stop" ? cluster.Stop("own") : cluster.Leave("own");

        Assert.Equal(answer == (except == "plan" ? "no" : "yes"), without.HasQuorum);
    }

    private static RaftCluster Of(int voters) =>
        Enumerable
            .Range(1, voters)
            .Select(number => FormattableString.Invariant($"{number}"))
            .Aggregate(RaftCluster.Empty, (cluster, name) => cluster.Join(name).Promote(name));
}
