namespace ConsulGen.Plan;

internal static class AgentCount
{
    /// <summary>The name of a single agent or the number of several, such as "node1" or "40 clients".</summary>
    public static string Describe(IReadOnlyList<AgentChange> agents, string plural) =>
        agents.Count == 1 ? agents[0].Name : string.Create(CultureInfo.InvariantCulture, $"{agents.Count} {plural}");

    /// <summary>Like <see cref="Servers"/>, but counts only voters.</summary>
    public static string Voters(int count, DatacenterChange datacenter)
    {
        var quorum = Core.Voters.QuorumOf(datacenter.Old);
        return Part(count, quorum.Voters, quorum.VoterNoun(datacenter.Old?.Servers.Length ?? 0), datacenter);
    }

    /// <summary>For the start of a message: "2 of the 3 servers in dc1".</summary>
    public static string Servers(int count, DatacenterChange datacenter) =>
        Part(count, datacenter.Old?.Servers.Sum(s => s.Size) ?? 0, "server", datacenter);

    /// <summary>The state that a new server must reach before the next step: "a voter".</summary>
    public static string DescribeTargetState(IEnumerable<AgentChange> servers) =>
        Core.Voters.WordFor([.. servers.Select(s => s.Agent)]);

    /// <summary>For the start of a message: "Both servers", or "2 of the 3 servers".</summary>
    public static string Share(int count, int all, string noun) =>
        all == 1 ? $"The only {noun}"
        : count == all && all == 2 ? $"Both {noun}s"
        : count == all ? string.Create(CultureInfo.InvariantCulture, $"All {all} {noun}s")
        : string.Create(CultureInfo.InvariantCulture, $"{count} of the {all} {noun}s");

    private static string Part(int count, int all, string noun, DatacenterChange datacenter) =>
        $"{Share(count, all, noun)} in {datacenter.Name}";
}
