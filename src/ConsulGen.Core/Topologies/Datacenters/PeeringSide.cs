using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// One side of a peering between two datacenters of the inventory. Each calls the other by its name. Source: Consul's
/// documentation "Cluster peering".
/// </summary>
public sealed record PeeringSide(Datacenter Local, Datacenter Peer)
{
    /// <summary>The port on which the servers of the acceptor listen.</summary>
    public const string Port = "grpc_tls";

    /// <summary>Whether the local servers connect to the peer's. Other datacenters have no effect on that.</summary>
    public bool Dials => string.CompareOrdinal(Local.Name, Peer.Name) > 0;

    /// <summary>Both sides of each pair of datacenters with servers. Empty for other kinds of federation.</summary>
    public static IEnumerable<PeeringSide> Find(Topology topology) =>
        from local in topology.Federation.Kind == Federation.Peering ? topology.Datacenters : []
        from peer in topology.Datacenters
        where local.Name != peer.Name && !local.Servers.IsEmpty && !peer.Servers.IsEmpty
        select new PeeringSide(local, peer);

    /// <summary>Whether the peer's <c>exported-services</c> entry gives the service to the local datacenter.</summary>
    public bool Imports(string service, Topology topology) =>
        topology
            .EntriesIn(Peer.Name)
            .Where(entry => entry.Kind == "exported-services")
            .SelectMany(entry => new EntryFields(entry.Body).Items("services"))
            .Where(exported => exported.Text("name") == "*" || exported.Text("name") == service)
            .Any(exported => exported.Items("consumers").Any(consumer => consumer.Text("peer") == Local.Name));
}
