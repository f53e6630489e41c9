using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The datacenter that manages ACLs, intentions and configuration entries for all federated datacenters. Consul
/// compares names of datacenters in lower case (agent/config/builder.go, all versions).
/// </summary>
public static class PrimaryDatacenter
{
    /// <summary>The name of the primary datacenter, in lower case. Null if no agent names it.</summary>
    public static string? NameIn(Topology topology)
    {
        foreach (var agent in topology.Agents)
            if (agent.Acl.NamedPrimary is { } name)
                return name;
        return null;
    }

    /// <summary>The name in a configuration. Null if it isn't set.</summary>
    public static string? NamedIn(MapValue config) =>
        AclSettings.PrimaryIn(config) is ScalarValue { Text: var name } ? name.ToLowerInvariant() : null;

    public static bool IsPrimary(string datacenter, string? primary) =>
        string.Equals(datacenter, primary, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// The datacenters to which configuration entries are written: the primary, or each datacenter without one. If the
    /// bundle has no agent of the primary, the first datacenter forwards the entries.
    /// </summary>
    public static ImmutableArray<Datacenter> FindAuthoritative(Topology topology)
    {
        var known = topology.Datacenters.Where(d => !d.Agents.IsEmpty).ToList();
        var primaries = known.FindAll(d => d.Agents[0].Acl.IsInPrimary);
        if (primaries.Count > 0)
            return [.. primaries];
        if (known.Count > 0)
            return [known[0]];
        // Without any agent, only `deploy.api` leads to a datacenter.
        return topology.Deploy.Api is null ? [] : [.. topology.Datacenters.Take(1)];
    }

    /// <summary>
    /// Those of <see cref="FindAuthoritative"/> that have agents, from which rules take the version and the settings.
    /// An inventory with <c>deploy.api</c> needn't list any.
    /// </summary>
    public static ImmutableArray<Datacenter> FindWithAgents(Topology topology) =>
        FindAuthoritative(topology).RemoveAll(datacenter => datacenter.Agents.IsEmpty);

    /// <summary>
    /// All datacenters in the order in which their servers start. The primary is first, because the others copy from
    /// it.
    /// </summary>
    public static IEnumerable<Datacenter> First(Topology topology)
    {
        var primary = NameIn(topology);
        return topology
            .Datacenters.OrderByDescending(d => IsPrimary(d.Name, primary))
            .ThenBy(d => d.Name, StringComparer.Ordinal);
    }

    /// <summary>Before 1.6, the primary datacenter is upgraded last. Since then, it is the first.</summary>
    public static bool IsUpgradedLast(IEnumerable<(ConsulVersion Old, ConsulVersion New)> upgrades) =>
        upgrades.Any(u => Feature.PrimaryUpgradedFirst.IsAddedBetween(u.Old, u.New));
}
