using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The agents that share ACL tokens and policies, because they name the same primary datacenter.</summary>
/// <param name="Primary">In lower case, as Consul compares it.</param>
public sealed record AclDomain(string Primary, ImmutableArray<Agent> Agents)
{
    /// <summary>
    /// Groups the agents that share their ACLs, in ordinal order of primary datacenters. Agents without ACLs aren't
    /// included.
    /// </summary>
    public static ImmutableArray<AclDomain> In(Topology topology) =>
        [
            .. topology
                .Agents.Where(a => a.Acl.IsOn)
                .GroupBy(a => a.Acl.Primary)
                .OrderBy(d => d.Key, StringComparer.Ordinal)
                .Select(d => new AclDomain(d.Key, [.. d])),
        ];

    /// <summary>Whether tokens can use node identities. All servers must support them.</summary>
    public bool HasNodeIdentities { get; } = Agents.All(a => !a.IsServer || a.Version.Has(Feature.NodeIdentity));

    /// <summary>
    /// The token that <c>consul acl bootstrap</c> creates first, as the primary's servers configure it. Null if Consul
    /// chooses it.
    /// </summary>
    public static Value? FirstToken(string primary, Topology topology) =>
        topology
            .Datacenters.Where(d => PrimaryDatacenter.IsPrimary(d.Name, primary))
            .SelectMany(d => d.Servers)
            .Select(s => s.Acl.FirstToken)
            .FirstOrDefault(t => t is not null);

    public bool ReplicatesTokens => Agents.Any(a => a.IsServer && !a.Acl.IsInPrimary && a.Acl.ReplicatesTokens);

    public bool HasMesh => Agents.Any(a => a.IsServer && a.Mesh.IsOn);
}
