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

    internal static MeshTarget FromUpstream(EntryFields upstream) =>
        new(upstream.Text("destination_name"), upstream.Text("datacenter"), upstream.Text("destination_peer"))
        {
            IsQuery = upstream.Text("destination_type") == "prepared_query",
        };

    /// <summary>Applies a route, a split, a redirect or a failover, which name only what changes.</summary>
    internal MeshTarget Redirect(EntryFields to) =>
        new(
            to.Has("service") ? to.Text("service") : Name,
            to.Has("datacenter") ? to.Text("datacenter") : Datacenter,
            to.Text("peer")
        );

    /// <summary>The targets in the <c>failover</c> of a resolver or a prepared query.</summary>
    internal IEnumerable<MeshTarget> FailOver(EntryFields failover) =>
        [
            Redirect(failover),
            .. failover.Scalars("datacenters").Select(name => Redirect(failover) with { Datacenter = name.Text }),
            .. failover.Items("targets").Select(Redirect),
        ];
}
