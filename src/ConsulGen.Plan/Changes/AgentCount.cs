namespace ConsulGen.Plan;

internal static class AgentCount
{
    /// <summary>Such as "node1", "pool `workers`", "40 clients" or "3 agents and 1 pool".</summary>
    public static string Describe(IReadOnlyList<AgentChange> agents, string noun) =>
        agents is [var only]
            ? only.Agent.Pool is null ? only.Name : $"pool `{only.Name}`"
            : Topology.DescribeCount(agents.Select(a => a.Agent), noun);

    /// <summary>Like <see cref="Servers"/>, but counts only voters.</summary>
    public static string Voters(int count, DatacenterChange datacenter)
    {
        var quorum = Core.Voters.QuorumOf(datacenter.Old);
        return Part(count, quorum.Voters, quorum.VoterNoun(datacenter.Old?.ServerCount ?? 0), datacenter);
    }

    /// <summary>For the start of a message: "2 of the 3 servers in dc1".</summary>
    public static string Servers(int count, DatacenterChange datacenter) =>
        Part(count, datacenter.Old?.ServerCount ?? 0, "server", datacenter);

    /// <summary>For the start of a message: "Both servers", or "2 of the 3 servers".</summary>
    public static string Share(int count, int all, string noun) =>
        all == 1 ? $"The only {noun}"
        : count == all && all == 2 ? $"Both {noun}s"
        : count == all ? string.Create(CultureInfo.InvariantCulture, $"All {all} {noun}s")
        : string.Create(CultureInfo.InvariantCulture, $"{count} of the {all} {noun}s");

    private static string Part(int count, int all, string noun, DatacenterChange datacenter) =>
        $"{Share(count, all, noun)} in {datacenter.Name}";
}
