using System.Collections.Concurrent;
using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>The proxies of a topology: what they listen on, and who calls them. Thread-safe.</summary>
public sealed class ServiceMesh
{
    private static readonly Derived<ServiceMesh> Shared = new(topology => new ServiceMesh(topology));

    private readonly Topology _topology;
    private readonly Dictionary<string, MeshEntries> _deployedEntries = [];
    private readonly Dictionary<string, MeshEntries> _allEntries = [];
    private readonly ConcurrentDictionary<Agent, MeshProxy[]> _proxies = new(ReferenceEqualityComparer.Instance);
    private readonly Lazy<List<(Agent Caller, MeshTarget Target)>> _remoteCalls;

    private ServiceMesh(Topology topology)
    {
        _topology = topology;
        foreach (var datacenter in topology.Datacenters)
        {
            var name = datacenter.Name;
            _deployedEntries[name] = new(topology.ConfigEntries, name, topology.AreSeparate);
            _allEntries[name] = new(ListEntries(topology, name), name, topology.AreSeparate);
        }

        _remoteCalls = new(() => [.. ListRemoteCalls()]);
    }

    /// <summary>Creates the mesh once for each topology.</summary>
    public static ServiceMesh ForTopology(Topology topology) => Shared.For(topology);

    /// <summary>The agent's sidecars and gateways, whoever starts them.</summary>
    public IEnumerable<MeshProxy> ProxiesOf(Agent agent) =>
        _topology.UsesMesh ? _proxies.GetOrAdd(agent, _ => [.. ListProxies(agent, EntriesIn(agent.Datacenter))]) : [];

    /// <summary>The ports without which a proxy doesn't work as the inventory says, in ascending order.</summary>
    /// <remarks>
    /// A running cluster can have other entries than it was bootstrapped with. And Consul adds an upstream to a peer
    /// only once the peering exists, which a deployment ensures only for peers in the inventory.
    /// </remarks>
    public IEnumerable<int> ListRequiredPorts(Agent agent, string proxyId)
    {
        var entries = _deployedEntries[agent.Datacenter];
        var ports =
            from proxy in ListProxies(agent, entries)
            where proxy.Id == proxyId
            from listener in proxy.Listeners
            where !listener.IsOptional && listener.Targets.SelectMany(entries.Follow).All(IsInInventory)
            select listener.Port;
        return ports.Distinct().Order();

        bool IsInInventory(MeshTarget target) =>
            target.Peer.Length == 0 || PeeringSide.Find(_topology).Any(side => side.Peer.Name == target.Peer);
    }

    /// <summary>The agents of other datacenters whose proxies can call this datacenter's sidecars.</summary>
    public IEnumerable<Agent> ListCallers(string datacenter) =>
        from call in _remoteCalls.Value
        where call.Target.Peer.Length == 0 && call.Target.Datacenter == datacenter
        select call.Caller;

    /// <summary>The agents of other clusters whose proxies call this datacenter as their peer.</summary>
    public IEnumerable<Agent> ListPeerCallers(string datacenter) =>
        _remoteCalls.Value.Where(call => call.Target.Peer == datacenter).Select(call => call.Caller);

    /// <summary>The agents that connect to the datacenter's mesh gateways, besides <see cref="ListCallers"/>.</summary>
    public IEnumerable<Agent> ListGatewayCallers(string datacenter) =>
        _topology
            .Agents.Where(agent => agent.Datacenter != datacenter)
            .Where(agent => HasMeshGateway(agent) || (agent.IsServer && agent.Mesh.FederatesThroughGateways))
            .Concat(ListPeerCallers(datacenter));

    public bool HasMeshGateway(Agent agent) => ProxiesOf(agent).Any(proxy => proxy.IsMeshGateway);

    internal MeshEntries EntriesIn(string datacenter) => _allEntries[datacenter];

    /// <summary>The bootstrap entries that reach a datacenter, and then all that a deployment writes.</summary>
    internal static IEnumerable<ConfigEntry> ListEntries(Topology topology, string datacenter)
    {
        var sources = topology.Datacenters.RemoveAll(other => topology.AreSeparate && other.Name != datacenter);
        return ConfigEntry.FindBootstrapped(sources).Concat(topology.ConfigEntries);
    }

    internal static IEnumerable<MeshProxy> ListProxies(Agent agent, MeshEntries entries) =>
        from service in AgentDefinitions.FromAgent(agent).Services
        where DefinitionKeys.HasProxy(service)
        select new MeshProxy(agent, service, entries);

    private IEnumerable<(Agent, MeshTarget)> ListRemoteCalls()
    {
        if (_topology.Datacenters.Length < 2)
            return [];
        return from agent in _topology.Agents
               from named in ProxiesOf(agent).SelectMany(proxy => proxy.Targets).Distinct()
               from target in named.IsQuery ? FollowQuery(agent, named) : [named]
               let isInOtherDatacenter = target.Datacenter.Length > 0 && target.Datacenter != agent.Datacenter
               where isInOtherDatacenter || target.Peer.Length > 0
               select (agent, target);
    }

    private List<MeshTarget> FollowQuery(Agent caller, MeshTarget target)
    {
        List<MeshTarget> targets = [target];
        var datacenter = target.Datacenter.Length > 0 ? target.Datacenter : caller.Datacenter;
        foreach (var query in _topology.PreparedQueries.Where(q => q.Datacenter == datacenter && Matches(q)))
        {
            var failover = new EntryFields(query.Definition.Map("failover"));
            targets.AddRange(target.FailOver(failover));
            if (failover.Has("nearest_n"))
                targets.AddRange(_topology.Datacenters.Select(other => target with { Datacenter = other.Name }));
        }

        return targets;

        bool Matches(PreparedQuery query) =>
            query.Definition["template"] is null
                ? target.Name.Equals(query.Name, StringComparison.OrdinalIgnoreCase)
                : target.Name.StartsWith(query.Name, StringComparison.OrdinalIgnoreCase);
    }
}
