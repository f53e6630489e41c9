using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The first agent with the oldest release and the first one with the newest release of a group.</summary>
public sealed record VersionRange(Agent Oldest, Agent Newest)
{
    /// <summary>The agents with the oldest and the newest version, or null if there are no agents.</summary>
    public static VersionRange? FromAgents(IEnumerable<Agent> agents) =>
        agents.MinBy(a => a.Version) is { } oldest ? new VersionRange(oldest, agents.MaxBy(a => a.Version)!) : null;

    /// <summary>Whether they are further apart than Consul supports.</summary>
    public bool IsTooWide => UpgradePath.AreTooFarApart(Oldest.Version, Newest.Version);
}
