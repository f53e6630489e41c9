using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A holder of the new inventory that is new, or whose rules change.</summary>
/// <param name="Old">Null for a new holder.</param>
internal sealed record RightsChange(TokenHolder? Old, TokenHolder New)
{
    /// <summary>The name of its host, or else of its primary datacenter.</summary>
    public string Place => New.Agent?.Name ?? New.Primary;

    /// <summary>Compares the clusters that have ACLs before and after a change.</summary>
    public static IEnumerable<RightsChange> Find(TopologyChange change)
    {
        foreach (var cluster in change.New.Effects.Rights.Holders.GroupBy(holder => holder.Primary))
        {
            var running = change.OldOf(cluster.Key);
            var primaries = running.RequiredSecrets.Acl.Select(acl => acl.Primary).ToList();
            // A secondary datacenter that becomes the primary keeps its copies.
            if ((primaries.Contains(cluster.Key) ? cluster.Key : primaries.FirstOrDefault()) is not { } primary)
                continue;
            foreach (var next in cluster)
            {
                var old = running.Effects.Rights.Find(primary, next.Id);
                if (old is null || !old.Rights.Grants.SequenceEqual(next.Rights.Grants))
                    yield return new RightsChange(old, next);
            }
        }
    }

    /// <summary>Whether a resource is the node, the agent or the sessions of the holder's own host.</summary>
    public static bool IsOwnNode(AclResource resource, TokenHolder holder) =>
        resource.Kind is "agent" or "node" or "session"
        && holder.Agent is { } agent
        && resource.Label == (agent.Pool?.Prefix ?? agent.NodeName);

    /// <summary>Names a right in a message, such as "`read` on `key_prefix "shop/"`".</summary>
    public string Describe(AclResource resource, Access access)
    {
        // The same words for each host, so that the hosts of an app share one message.
        var name = IsOwnNode(resource, New) ? $"its own {resource.Kind}" : $"`{resource.ToString().Truncate()}`";
        return $"`{PlanText.Describe(access)}` on {name}";
    }
}
