using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A holder of the new inventory that is new, or whose rules change.</summary>
/// <param name="Old">Null for a new holder.</param>
internal sealed record RightsChange(TokenHolder? Old, TokenHolder New, Relation Relation)
{
    /// <summary>The name of its host, or else of its primary datacenter.</summary>
    public string Place => New.Agent?.Name ?? New.Primary;

    /// <summary>Whether it replaces a holder with another name, or an app in another group.</summary>
    public bool MayBeOtherUser { get; private init; }

    /// <summary>The names and prefixes on which the holder gets other rights.</summary>
    public IEnumerable<NamedObject> ListChangedResources() =>
        from resource in New.Rights.Resources.Union(Old?.Rights.Resources ?? [])
        where New.Rights.GetAccess(resource) != Old?.Rights.GetAccess(resource)
        select new NamedObject(ObjectKind.AclResource, resource.Label ?? "");

    /// <summary>Lists the pairs of holders whose rules differ, and all holders that get a new token.</summary>
    public static IEnumerable<RightsChange> Find(TopologyChange change) =>
        from pair in change.Pairs.Holders
        where pair.New is not null
        where pair.Relation != Relation.Same || !pair.Old!.Rights.Grants.SequenceEqual(pair.New!.Rights.Grants)
        select new RightsChange(pair.Old, pair.New!, pair.Relation)
        {
            MayBeOtherUser = pair.Relation == Relation.Replacement && !KeepsNameAndGroup(pair.Old!, pair.New!, change),
        };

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

    private static bool KeepsNameAndGroup(TokenHolder old, TokenHolder next, TopologyChange change) =>
        old.User == next.User && (old.Agent is null || change.Pairs.Hosts.AreInOneGroup(old.Agent, next.Agent!));
}
