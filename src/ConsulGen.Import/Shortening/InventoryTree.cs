using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// The levels of the imported inventory: datacenters, roles, groups of hosts with the same services, and hosts. Shared
/// values are on the highest possible level.
/// </summary>
internal sealed class InventoryTree
{
    /// <summary>In the order in which they are written.</summary>
    private static readonly ImmutableArray<string> Blocks =
    [
        "consul",
        "environment",
        "systemd",
        "supervisor",
        "tls",
        "agent",
        "services",
    ];

    private readonly ImmutableArray<InventoryTree> _below;
    private readonly ImportedHost? _host;

    /// <summary>The blocks of this level itself.</summary>
    private MapValue _own;

    private InventoryTree(string name, ImmutableArray<InventoryTree> below, ImportedHost? host, MapValue own)
    {
        Name = name;
        _below = below;
        _host = host;
        _own = own;
    }

    private string Name { get; }

    /// <param name="levels">The blocks of each host.</param>
    /// <returns>The top level of the inventory: its blocks, and <c>datacenters</c>.</returns>
    public static IEnumerable<(string Key, Value Value)> Create(
        ImmutableArray<ImportedHost> hosts,
        ImmutableArray<MapValue> levels
    )
    {
        var leaves = hosts.Select((host, i) => new InventoryTree(host.Name, [], host, levels[i]));
        var datacenters = leaves
            .GroupBy(l => l._host?.Datacenter ?? "", StringComparer.Ordinal)
            .OrderBy(g => g.Key, StringComparer.Ordinal)
            .Select(CreateDatacenter);
        var root = Level("", [.. datacenters]);
        return root.OwnEntries()
            .Append(("datacenters", MapValue.InOrder(root._below.Select(d => (d.Name, (Value)d.Datacenter())))));

        static InventoryTree CreateDatacenter(IGrouping<string, InventoryTree> hosts)
        {
            var serversFirst = hosts.GroupBy(host => host._host?.IsServer is true).OrderByDescending(role => role.Key);
            return Level(hosts.Key, [.. serversFirst.Select(role => CreateRole(isServer: role.Key, role))]);
        }

        static InventoryTree CreateRole(bool isServer, IEnumerable<InventoryTree> hosts)
        {
            var sorted = hosts.OrderBy(host => host.Name, NaturalOrder.Instance);
            return Level(isServer ? "servers" : "clients", Grouped([.. sorted]));
        }
    }

    private static InventoryTree Level(string name, ImmutableArray<InventoryTree> below)
    {
        var (common, rests) = CommonValues.Find([.. below.Select(b => b._own)]);
        for (var i = 0; i < below.Length; i++)
            below[i]._own = rests[i];
        return new InventoryTree(name, below, null, common);
    }

    /// <summary>Hosts with the same services become a group, unless all hosts have them.</summary>
    private static ImmutableArray<InventoryTree> Grouped(ImmutableArray<InventoryTree> hosts)
    {
        var kinds = hosts
            .GroupBy(h => string.Join('\n', h._own.Map("services").Entries.Select(e => e.Key)), StringComparer.Ordinal)
            .ToList();
        // Groups don't pay off if they have fewer than two hosts on average.
        if (kinds.Count == 1 || kinds.Count * 2 > hosts.Length)
            return hosts;
        var everywhere = kinds
            .Select(k => k.Key.Split('\n'))
            .Aggregate((a, b) => [.. a.Intersect(b, StringComparer.Ordinal)]);
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var grouped = new List<InventoryTree>();
        foreach (var kind in kinds)
        {
            var hasServices = kind.Key.Length > 0;
            var ownServices = kind.Key.Split('\n').Except(everywhere, StringComparer.Ordinal);
            if (hasServices && kind.Count() > 1)
                grouped.Add(Level(NameOf(ownServices, names), [.. kind]));
            else
                grouped.AddRange(kind);
        }

        return [.. grouped];
    }

    private static string NameOf(IEnumerable<string> services, HashSet<string> taken)
    {
        var joined = string.Join('-', services.Take(3));
        var name = NamePatterns.IsNode(joined) && joined.Length <= 60 ? joined : "group";
        var unique = name;
        for (var i = 2; taken.Contains(unique); i++)
            unique = $"{name}-{i}";
        taken.Add(unique);
        return unique;
    }

    private IEnumerable<(string Key, Value Value)> OwnEntries()
    {
        foreach (var block in Blocks)
            if (_own[block] is { } value)
                yield return (block, block == "consul" && value is MapValue install ? ReleaseFirst(install) : value);
    }

    private static MapValue ReleaseFirst(MapValue install) =>
        MapValue.InOrder(install.Entries.OrderBy(e => e.Key != "version").Select(e => (e.Key, e.Value)));

    private MapValue Datacenter() =>
        MapValue.InOrder(OwnEntries().Concat(_below.Select(role => (role.Name, (Value)role.Group()))));

    private IEnumerable<(ImportedHost Host, MapValue Own)> Hosts()
    {
        foreach (var level in _below)
            if (level._host is { } host)
                yield return (host, level._own);
    }

    private MapValue Group()
    {
        var hosts = HostRanges.Find([.. Hosts()]).ToList();
        var groups = _below.Where(b => b._host is null).Select(g => (g.Name, (Value)g.Group())).ToList();
        var entries = OwnEntries().ToList();
        if (hosts.Count > 0)
            entries.Add(("hosts", MapValue.InOrder(hosts.Select(h => (h.Key, (Value)h.Entry)))));
        if (groups.Count > 0)
            entries.Add(("groups", MapValue.InOrder(groups)));
        return MapValue.InOrder(entries);
    }
}
