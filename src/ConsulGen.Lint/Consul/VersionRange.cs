namespace ConsulGen.Lint;

/// <summary>The first agent with the oldest release and the first one with the newest release of a group.</summary>
public sealed record VersionRange(Agent Oldest, Agent Newest)
{
    /// <summary>Null if there are no agents.</summary>
    public static VersionRange? FromAgents(IEnumerable<Agent> agents)
    {
        Agent? oldest = null,
            newest = null;
        foreach (var agent in agents)
        {
            if (oldest is null || agent.Version < oldest.Version)
                oldest = agent;
            if (newest is null || agent.Version > newest.Version)
                newest = agent;
        }

        return oldest is null || newest is null ? null : new VersionRange(oldest, newest);
    }

    /// <summary>The number of minor releases between them.</summary>
    public int MinorsAhead => UpgradePath.MinorsAhead(Newest.Version, Oldest.Version);

    /// <summary>Whether they are further apart than Consul supports.</summary>
    public bool IsTooWide => UpgradePath.AreTooFarApart(Oldest.Version, Newest.Version);
}
