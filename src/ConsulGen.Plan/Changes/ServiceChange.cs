using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The instances of a running service in one datacenter, before and after a change.</summary>
/// <param name="Old">At least one.</param>
internal sealed record ServiceChange(
    string Datacenter,
    string Name,
    List<ServiceInstance> Old,
    List<ServiceInstance> New
)
{
    /// <summary>Lists each service of the old catalog, in the datacenters that stay.</summary>
    public static IEnumerable<ServiceChange> Find(TopologyChange change) =>
        from datacenter in change.Datacenters
        where datacenter.New is not null
        from old in change.OldOf(datacenter.Name).Effects.Catalog.ListServices(datacenter.Name)
        let next = change.New.Effects.Catalog.Find(datacenter.Name, old.Key)
        select new ServiceChange(datacenter.Name, old.Key, [.. old], [.. next]);
}
