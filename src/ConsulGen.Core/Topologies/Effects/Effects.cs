using System.Collections.Concurrent;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// What an inventory does once it is deployed. <c>lint</c> looks for effects that can't work, and <c>plan</c> compares
/// the effects of two inventories. Each table is computed on first use. Thread-safe.
/// </summary>
/// <remarks>All instances count as healthy. <c>EffectsConsumerTests</c> compares the tables with Consul.</remarks>
public sealed class Effects
{
    private readonly Topology _topology;
    private readonly Lazy<Catalog> _catalog;
    private readonly Lazy<Rights> _rights;
    private readonly Lazy<ImmutableArray<Lookup>> _lookups;
    private readonly Lazy<Dictionary<string, ImmutableArray<AccessPath>>> _paths;
    private readonly Lazy<ImmutableArray<Exposure>> _exposures;
    private readonly ConcurrentDictionary<string, Intentions> _intentions = [];

    internal Effects(Topology topology)
    {
        _topology = topology;
        _catalog = new(() => new Catalog(topology));
        _rights = new(() => new Rights(topology));
        _lookups = new(() => LookupFinder.Find(topology));
        _paths = new(() => topology.Datacenters.ToDictionary(d => d.Name, d => new AccessPathFinder(d, Reach).Find()));
        _exposures = new(() =>
            [.. topology.Datacenters.SelectMany(d => AccessPathsIn(d).SelectMany(new ExposureFinder(d).Find))]
        );
    }

    /// <summary>The instances of all services.</summary>
    public Catalog Catalog => _catalog.Value;

    /// <summary>Who holds a token, and what each token allows.</summary>
    public Rights Rights => _rights.Value;

    /// <summary>Who looks up what, and the answer.</summary>
    public ImmutableArray<Lookup> Lookups => _lookups.Value;

    /// <summary>The look-ups with which a sidecar or a gateway calls a service of its own cluster.</summary>
    public IEnumerable<Lookup> Calls =>
        Lookups.Where(lookup => lookup is { Kind: LookupKind.Upstream, Target: { Kind: TargetKind.Mesh, Peer: "" } });

    /// <summary>Which callers the firewalls let through to which listeners.</summary>
    public Connections Reach => Connections.ForTopology(_topology);

    /// <summary>Who reaches the ports of agents from another machine, and by which path.</summary>
    public IEnumerable<AccessPath> AccessPaths => _topology.Datacenters.SelectMany(d => AccessPathsIn(d));

    /// <summary>The <see cref="AccessPaths"/> to the agents of one datacenter.</summary>
    public ImmutableArray<AccessPath> AccessPathsIn(Datacenter datacenter) => _paths.Value[datacenter.Name];

    /// <summary>What a stranger can do on the <see cref="AccessPaths"/>.</summary>
    public ImmutableArray<Exposure> Exposures => _exposures.Value;

    /// <summary>The protocol with which proxies speak to a service. Null for the default, <c>tcp</c>.</summary>
    /// <remarks>Consul's documentation "Service defaults configuration entry".</remarks>
    public ScalarValue? FindProtocol(string datacenter, string service)
    {
        var entries = ServiceMesh.ForTopology(_topology).EntriesIn(datacenter);
        var own = entries.Find("service-defaults", service);
        var source = own.Has("protocol") ? own : entries.ProxyDefaults.In("config");
        return source["protocol"] as ScalarValue;
    }

    /// <summary>Which calls the services of a datacenter accept.</summary>
    public Intentions IntentionsIn(Datacenter datacenter) =>
        _intentions.GetOrAdd(datacenter.Name, _ => new Intentions(_topology, datacenter));
}
