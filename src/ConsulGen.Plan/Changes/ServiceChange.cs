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

    /// <summary>The tags that no instance keeps. Like DNS, it ignores case.</summary>
    public IEnumerable<string> ListLostTags()
    {
        // A tag that contains its host's name, such as `${name}`, goes away with that host, and is no loss.
        var before = Old.SelectMany(instance => instance.Tags.Where(tag => !NamesHost(tag, instance.Agent)));
        return before.Except(New.SelectMany(instance => instance.Tags), StringComparer.OrdinalIgnoreCase);

        static bool NamesHost(string tag, Agent agent) => $"{HostPairs.ReplaceWord(tag, agent.Name, "")}" != tag;
    }

    /// <summary>Whether a look-up that had found this service loses its answer, or fails over.</summary>
    /// <param name="tag">A tag that the instances of that answer had. Null for any answer.</param>
    public bool BreaksLookup(TopologyChange change, string? tag = null)
    {
        var failovers = change.Pairs.Lookups.Where(lookup =>
            lookup is { Old.Answer.HasFailedOver: false, New.Answer.HasFailedOver: true }
        );
        var broken = change.Pairs.BrokenLookups.Where(lookup => lookup is { LostWay: null, LostRight: null });
        var lookups = broken.Concat(failovers).Where(lookup => lookup.New.Target.Kind != TargetKind.Search);
        var found = lookups.SelectMany(lookup => lookup.Old!.Answer.Instances.Take(1));
        return found.Any(instance => Includes(instance) && (tag is null || instance.Tags.Contains(tag)));
    }

    /// <summary>Whether an instance or a sidecar of either inventory belongs to this service.</summary>
    public bool Includes(ServiceInstance instance) =>
        instance.Agent.Datacenter == Datacenter
        && string.Equals(instance.SidecarFor ?? instance.Name, Name, StringComparison.OrdinalIgnoreCase);
}
