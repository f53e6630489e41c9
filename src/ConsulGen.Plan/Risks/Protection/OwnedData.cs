using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Keys or a service that belong to one user of the running cluster.</summary>
/// <param name="Harmful">The lowest access with which another user can do harm.</param>
internal sealed record OwnedData(ConsulUser Owner, AclResource Resource, Access Harmful)
{
    /// <summary>Keys belong to the remaining holders whose rules name them for writing.</summary>
    public static List<OwnedData> Find(TopologyChange change)
    {
        var remaining = change.Pairs.Holders.Where(pair => pair.IsSuccession);
        var keys =
            from pair in remaining.DistinctBy(pair => (pair.New!.User, pair.Old!.Rights))
            let holder = pair.Old!
            from resource in holder.Rights.Resources
            where resource is { Kind: "key", CoversAll: false } && holder.Rights.FindRule(resource) == Access.Write
            // Reading an app's keys does harm too. People and CI jobs write keys so that others read them.
            select new OwnedData(pair.New!.User, resource, holder.App is null ? Access.Write : Access.Read);
        var services =
            from name in change.Old.Effects.Catalog.Names.Where(change.New.Effects.Catalog.Declares)
            select new OwnedData(new(UserKind.Service, name), new AclResource("service", name), Access.Write);
        return [.. keys.Distinct(), .. services];
    }

    /// <summary>Whether a holder has no obvious reason to access it.</summary>
    public bool IsForeignTo(TokenHolder holder)
    {
        if (Owner.Kind != UserKind.Service)
            return Owner != holder.User && (Owner.Kind == UserKind.App || holder.App is not null);
        var ownServices = holder.Agent is null ? [] : Catalog.ListDefinitions(holder.Agent).Select(s => s.Text("name"));
        return !ownServices.Any(name => Owner.Name == name || Owner.Name == name + "-sidecar-proxy");
    }
}
