using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>A service or prepared query that a proxy calls.</summary>
/// <param name="Name">It can be <see cref="AnyService"/>.</param>
/// <param name="Datacenter">Empty for that of the caller.</param>
/// <param name="Peer">Empty for the caller's own cluster.</param>
public sealed record MeshTarget(string Name, string Datacenter = "", string Peer = "")
{
    public const string AnyService = "*";

    public bool IsQuery { get; init; }

    /// <summary>A subset of the service's resolver. Empty for all instances, or for the default subset.</summary>
    public string Subset { get; init; } = "";

    /// <summary>Whether it is in a namespace, a partition or a sameness group of Consul Enterprise.</summary>
    public bool IsInOtherTenancy { get; init; }

    internal static MeshTarget FromUpstream(EntryFields upstream) =>
        new(upstream.Text("destination_name"), upstream.Text("datacenter"), upstream.Text("destination_peer"))
        {
            IsQuery = upstream.Text("destination_type") == "prepared_query",
            IsInOtherTenancy = upstream.Count("destination_namespace", "destination_partition") > 0,
        };

    /// <summary>Applies a route, a split, a redirect or a failover, which name only what changes.</summary>
    internal MeshTarget Redirect(EntryFields to)
    {
        var name = to.Has("service") ? to.Text("service") : Name;
        var keepsSubset = name == Name && !to.Has("service_subset");
        return new MeshTarget(name, to.Has("datacenter") ? to.Text("datacenter") : Datacenter, to.Text("peer"))
        {
            Subset = keepsSubset ? Subset : to.Text("service_subset"),
            IsInOtherTenancy = IsInOtherTenancy || !Tenancy.IsDefault(to.Map) || to.Has("sameness_group"),
        };
    }

    /// <summary>The targets in the <c>failover</c> of a resolver or a prepared query.</summary>
    internal IEnumerable<MeshTarget> FailOver(EntryFields failover)
    {
        if (failover.Has("datacenters"))
            return failover.Scalars("datacenters").Select(name => Redirect(failover) with { Datacenter = name.Text });
        return failover.Has("targets") ? failover.Items("targets").Select(Redirect) : [Redirect(failover)];
    }
}
