using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Datacenters whose servers are joined.</summary>
/// <param name="IsCertain">False if only the hosts know who joins whom. All datacenters that can be joined are in one
/// pool then.</param>
public sealed record WanPool(ImmutableArray<Datacenter> Members, bool IsCertain)
{
    /// <summary>Pools with at least two datacenters.</summary>
    public static IEnumerable<WanPool> Find(Topology topology)
    {
        var joining = topology.Datacenters.Where(d => d.Servers.Any(s => s.Ports.SerfWan.IsOpen)).ToList();
        if (joining.Count < 2)
            return [];
        if (JoinedDatacenters.Find(joining) is { } groups)
            return groups.All.Select(g => new WanPool([.. g], true)).Where(g => g.Members.Length > 1);
        return joining.Exists(d => d.Servers.Any(WanJoins.IsJoined)) ? [new WanPool([.. joining], false)] : [];
    }
}

/// <summary>
/// Groups of datacenters that are connected by WAN joins. A join works in both directions, and one server connects all
/// servers of its datacenter.
/// </summary>
public sealed class JoinedDatacenters(List<Datacenter> datacenters)
{
    private readonly Dictionary<string, string> _parents = datacenters.ToDictionary(d => d.Name, d => d.Name);

    /// <summary>The first datacenter of the largest group.</summary>
    public Datacenter Largest =>
        datacenters.GroupBy(d => Root(d.Name)).OrderByDescending(g => g.Count()).First().First();

    /// <summary>All groups, including those with a single datacenter.</summary>
    public IEnumerable<IEnumerable<Datacenter>> All => datacenters.GroupBy(d => Root(d.Name));

    public bool AreJoined(Datacenter first, Datacenter other) => Root(first.Name) == Root(other.Name);

    /// <summary>
    /// Groups the datacenters that join each other. Null if no server joins another datacenter, which is intended, or
    /// if the inventory doesn't say who joins whom.
    /// </summary>
    public static JoinedDatacenters? Find(List<Datacenter> datacenters)
    {
        var groups = new JoinedDatacenters(datacenters);
        var addresses = AgentsByAddress.IndexByWanAddress(datacenters);
        var known = new HashSet<(ListValue List, int Port)>();
        foreach (var datacenter in datacenters)
            foreach (var server in datacenter.Servers)
            {
                if (HasUnknownJoinTargets(server))
                    return null;
                var port = server.Ports.SerfWan.Number;
                if (server.RetryJoinWan is not { } list)
                    continue;
                // Servers share the list of their group, so each list is followed only once.
                if (!known.Add((list, port)))
                    continue;
                foreach (var item in list.Items)
                {
                    if (JoinEntry.Parse(item) is not { IsLoopback: false } entry)
                        return null;
                    if (!addresses.TryGetValue(entry.Host, out var targets))
                        return null;
                    foreach (var target in targets.Where(t => t.Ports.SerfWan.Number == (entry.Port ?? port)))
                        groups._parents[groups.Root(target.Datacenter)] = groups.Root(datacenter.Name);
                }
            }

        return known.Count == 0 ? null : groups;
    }

    /// <summary>Whether the server joins by something other than a list, or through gateways.</summary>
    private static bool HasUnknownJoinTargets(Agent server) =>
        server.Config["start_join_wan"] is not null
        || server.Config["primary_gateways"] is not null
        || server.Config["retry_join_wan"] is not (null or ListValue)
        || server.Mesh.FederatesThroughGateways;

    /// <summary>
    /// The datacenter that represents a group, as in a union-find structure. It shortens the path on its way.
    /// </summary>
    private string Root(string name)
    {
        while (_parents[name] != name)
        {
            var grandparent = _parents[_parents[name]];
            _parents[name] = grandparent;
            name = grandparent;
        }

        return name;
    }
}
