using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The configuration entries that apply to the proxies of one datacenter. Thread-safe.</summary>
internal sealed class MeshEntries
{
    private static readonly EntryFields None = new(MapValue.Empty);

    private readonly Dictionary<(string Kind, string Name), EntryFields> _entries = [];
    private readonly ConcurrentDictionary<MeshTarget, HashSet<MeshTarget>> _reached = [];

    /// <param name="entries">Those of all datacenters. A later one replaces an earlier one with its name.</param>
    /// <param name="areSeparate">False if the datacenters replicate their entries.</param>
    public MeshEntries(IEnumerable<ConfigEntry> entries, string datacenter, bool areSeparate)
    {
        foreach (var entry in entries.Where(e => Tenancy.IsDefault(e.Body)))
            if (!areSeparate || (entry.Datacenter ?? datacenter) == datacenter)
                _entries[(entry.Kind, entry.Name.ToLowerInvariant())] = new EntryFields(entry.Body);
        ProxyDefaults = FindAll("proxy-defaults").LastOrDefault(None);
    }

    /// <summary>The entry <c>proxy-defaults</c>, which is empty if there is none.</summary>
    public EntryFields ProxyDefaults { get; }

    /// <summary>Finds an entry, which is empty if there is none. Consul ignores the case of names.</summary>
    public EntryFields Find(string kind, string name) =>
        _entries.GetValueOrDefault((kind, name.ToLowerInvariant()), None);

    public IEnumerable<EntryFields> FindAll(string kind) =>
        _entries.Where(e => e.Key.Kind == kind).Select(e => e.Value);

    /// <summary>Lists a target, and all that routers, splitters and resolvers can send its calls to.</summary>
    public IReadOnlySet<MeshTarget> Follow(MeshTarget target) => _reached.GetOrAdd(target, Search);

    private HashSet<MeshTarget> Search(MeshTarget start)
    {
        var reached = new HashSet<MeshTarget>();
        var open = new Queue<MeshTarget>([start]);
        while (open.TryDequeue(out var target))
            if (reached.Add(target))
                foreach (var next in ListNext(target))
                    open.Enqueue(next);
        return reached;
    }

    /// <remarks>agent/consul/discoverychain/compile.go.</remarks>
    private IEnumerable<MeshTarget> ListNext(MeshTarget target)
    {
        if (target.IsQuery || target.Peer.Length > 0)
            return [];
        if (target.Name == MeshTarget.AnyService)
            return FindAll("service-resolver").Select(entry => target with { Name = entry.Text("name") });
        var resolver = Find("service-resolver", target.Name);
        var failovers = resolver.In("failover").Map.Entries.Select(subset => subset.Value).OfType<MapValue>();
        return
        [
            .. Find("service-router", target.Name).Items("routes").Select(r => target.Redirect(r.In("destination"))),
            .. Find("service-splitter", target.Name).Items("splits").Select(target.Redirect),
            target.Redirect(resolver.In("redirect")),
            .. failovers.SelectMany(failover => target.FailOver(new EntryFields(failover))),
        ];
    }
}
