using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal static class AgentCount
{
    /// <summary>Such as "node1", "pool `workers`", "40 clients" or "3 agents and 1 pool".</summary>
    public static string Describe(IReadOnlyList<AgentChange> agents, string noun)
    {
        if (agents is not [var only])
            return Topology.DescribeCount(agents.Select(a => a.Agent), noun);
        return only.Agent.Pool is null ? only.Name : $"pool `{only.Name}`";
    }

    /// <summary>Like <see cref="Servers"/>, but counts only voters.</summary>
    public static string Voters(int count, DatacenterChange datacenter)
    {
        var quorum = Core.Topologies.Voters.QuorumOf(datacenter.Old);
        return Part(count, quorum.Voters, quorum.VoterNoun(datacenter.Old?.ServerCount ?? 0), datacenter);
    }

    /// <summary>For the start of a message: "2 of the 3 servers in dc1".</summary>
    public static string Servers(int count, DatacenterChange datacenter) =>
        Part(count, datacenter.Old?.ServerCount ?? 0, "server", datacenter);

    /// <summary>For the start of a message: "Both servers", or "2 of the 3 servers".</summary>
    public static string Share(int count, int all, string noun)
    {
        if (all == 1)
            return $"The only {noun}";
        if (count == all && all == 2)
            return $"Both {noun}s";
        if (count == all)
            return string.Create(CultureInfo.InvariantCulture, $"All {all} {noun}s");
        return string.Create(CultureInfo.InvariantCulture, $"{count} of the {all} {noun}s");
    }

    private static string Part(int count, int all, string noun, DatacenterChange datacenter) =>
        $"{Share(count, all, noun)} in {datacenter.Name}";
}
