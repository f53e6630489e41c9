using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The configuration entries that apply to the proxies of one datacenter. Thread-safe.</summary>
internal sealed class MeshEntries
{
    /// <summary>Limits a search, so that it ends even if entries form a loop. Consul rejects such entries.</summary>
    private const int MaxSteps = 100;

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

    /// <summary>The names of the terminating gateways whose entries link a service.</summary>
    public IEnumerable<string> ListTerminatingGateways(string service) =>
        from entry in FindAll("terminating-gateway")
        from linked in entry.Items("services")
        let name = linked.Text("name")
        where name == MeshTarget.AnyService || name.Equals(service, StringComparison.OrdinalIgnoreCase)
        select entry.Text("name");

    /// <summary>Lists a target, and all that routers, splitters and resolvers can send its calls to.</summary>
    public IReadOnlySet<MeshTarget> Follow(MeshTarget target) => _reached.GetOrAdd(target, Search);

    /// <summary>
    /// The targets that get the calls for a destination while all instances are healthy, each with its part of a
    /// route's calls, up to 1. As in Consul, only the router of the first service counts.
    /// </summary>
    /// <remarks>agent/consul/discoverychain/compile.go.</remarks>
    public Dictionary<MeshTarget, double> Route(MeshTarget destination)
    {
        if (destination.IsQuery || destination.Peer.Length > 0)
            return new() { [destination] = 1 };

        var shares = new Dictionary<MeshTarget, double>();
        foreach (var route in Find("service-router", destination.Name).Items("routes"))
        {
            AddRouteTo(destination.Redirect(route.In("destination")));
            if (MatchesAllRequests(route.In("match").In("http")))
                return shares;
        }

        // Requests that match no route go to the service itself.
        AddRouteTo(destination);
        return shares;

        void AddRouteTo(MeshTarget target)
        {
            foreach (var parts in Split(target).GroupBy(part => part.Target))
                shares[parts.Key] = Math.Max(shares.GetValueOrDefault(parts.Key), parts.Sum(part => part.Share));
        }
    }

    /// <summary>The targets that get the calls if a result of <see cref="Route"/> has no healthy instance.</summary>
    public IEnumerable<MeshTarget> ListFailovers(MeshTarget target)
    {
        var bySubset = Find("service-resolver", target.Name).In("failover").Map;
        if (target.Peer.Length > 0 || (bySubset[target.Subset] ?? bySubset["*"]) is not MapValue failover)
            return [];
        return target.FailOver(new EntryFields(failover)).Select(ApplyResolvers);
    }

    private static bool MatchesAllRequests(EntryFields http) =>
        http.Text("path_prefix") is "" or "/"
        && http.Count("path_exact", "path_regex", "header", "query_param", "methods") == 0;

    private IEnumerable<(MeshTarget Target, double Share)> Split(MeshTarget start)
    {
        var waiting = new Queue<(MeshTarget Target, double Share)>([(start, 1)]);
        for (var step = 0; step < MaxSteps && waiting.TryDequeue(out var current); step++)
        {
            // A subset bypasses the splitter of its service.
            var splitter = Find("service-splitter", current.Target.Name);
            if (current.Target.Subset != "" || !splitter.Has("splits"))
            {
                yield return (ApplyResolvers(current.Target), current.Share);
                continue;
            }

            foreach (var split in splitter.Items("splits"))
            {
                if (!double.TryParse(split.Text("weight"), CultureInfo.InvariantCulture, out var weight) || weight <= 0)
                    continue;
                var next = current.Target.Redirect(split);
                var share = current.Share * weight / 100;
                if (next.Name == current.Target.Name)
                    yield return (ApplyResolvers(next), share);
                else
                    waiting.Enqueue((next, share));
            }
        }
    }

    /// <summary>Follows redirects, and chooses the default subset.</summary>
    private MeshTarget ApplyResolvers(MeshTarget target)
    {
        for (var step = 0; step < MaxSteps && target.Peer == ""; step++)
        {
            var resolver = Find("service-resolver", target.Name);
            var next = target.Redirect(resolver.In("redirect"));
            if (next == target)
                return target.Subset == "" ? target with { Subset = resolver.Text("default_subset") } : target;
            target = next;
        }

        return target;
    }

    private HashSet<MeshTarget> Search(MeshTarget start)
    {
        var reached = new HashSet<MeshTarget>();
        var waiting = new Queue<MeshTarget>([start]);
        while (waiting.TryDequeue(out var target))
            if (reached.Add(target))
                foreach (var next in ListNext(target))
                    waiting.Enqueue(next);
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
