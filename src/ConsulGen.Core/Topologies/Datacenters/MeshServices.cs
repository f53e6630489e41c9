using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The services that Envoy finds in a datacenter. It finds only proxies and services with native mesh support
/// (<c>/v1/health/connect</c>; Consul's documentation "Service mesh proxies").
/// </summary>
public sealed class MeshServices
{
    private static readonly ImmutableArray<string> TenancyKeys =
    [
        "destination_peer",
        "destination_namespace",
        "destination_partition",
    ];

    private readonly HashSet<string> _names;
    private readonly HashSet<string> _reachable = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _chained;
    private readonly Dictionary<string, Agent> _gateways = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _linked;

    private MeshServices(Topology topology, string datacenter)
    {
        var definitions = topology.Definitions.Where(d => d.Agent.Datacenter == datacenter).ToList();
        _names = new HashSet<string>(
            definitions.SelectMany(d => d.Services).Select(NameOf).OfType<string>(),
            StringComparer.OrdinalIgnoreCase
        );
        _chained = new HashSet<string>(
            topology
                .ConfigEntries.Where(e => e.Kind is "service-resolver" or "service-splitter" or "service-router")
                .Select(e => e.Name),
            StringComparer.OrdinalIgnoreCase
        );
        foreach (var defined in definitions)
            foreach (var gateway in defined.Services.Where(DefinitionKeys.IsGateway))
                _gateways.TryAdd(NameOf(gateway) ?? "", defined.Agent);
        _linked = FindLinked(topology, datacenter);
        var calls = ImmutableArray.CreateBuilder<MeshCall>();
        foreach (var service in definitions.SelectMany(d => d.Services))
        {
            var reached = service.Map("proxy").Text("destination_service_name") ?? NameOf(service);
            if (reached is not null && DefinitionKeys.IsInMesh(service))
                _reachable.Add(reached);
        }

        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                // A proxy calls on behalf of its service.
                var caller = service.Map("proxy").Text("destination_service_name") ?? NameOf(service);
                foreach (var upstream in DefinitionKeys.UpstreamsOf(service))
                    if (
                        upstream.Text("destination_name") is { } destination
                        && (upstream.Text("datacenter") ?? defined.Agent.Datacenter) == datacenter
                        && IsService(upstream)
                    )
                        calls.Add(new MeshCall(defined.Agent, caller ?? "a proxy", destination, upstream));
            }

        Calls = calls.ToImmutable();
    }

    /// <summary>Calls to services of this datacenter, from all datacenters.</summary>
    public ImmutableArray<MeshCall> Calls { get; }

    /// <summary>Reads each datacenter once, because several rules need the result.</summary>
    public static MeshServices Find(Topology topology, string datacenter) =>
        topology
            .GetOrCreate(_ => new ConcurrentDictionary<string, MeshServices>())
            .GetOrAdd(datacenter, d => new(topology, d));

    /// <summary>
    /// Whether the inventory has the service, but no proxy for it. False if a gateway or a configuration entry can lead
    /// to it.
    /// </summary>
    public bool IsUnreachable(string service) => IsOutside(service) && !_chained.Contains(service);

    /// <summary>Whether the service has instances, but neither a proxy nor a terminating gateway.</summary>
    public bool IsOutside(string service) => Has(service) && !IsInside(service) && !_linked.Contains("*");

    /// <summary>Whether the service has a proxy, native mesh support or a terminating gateway.</summary>
    public bool IsInside(string service) => _reachable.Contains(service) || _linked.Contains(service);

    public bool Has(string service) => _names.Contains(service);

    /// <summary>An agent that has the gateway with this name.</summary>
    public Agent? FindGateway(string name) => _gateways.GetValueOrDefault(name);

    /// <summary>Whether a configuration entry can redirect calls to another service.</summary>
    public bool IsRouted(string service) => _chained.Contains(service);

    private static bool IsService(MapValue upstream) =>
        upstream.Text("destination_type") is null or "service"
        && !TenancyKeys.Any(p => DefinitionKeys.IsSet(upstream, p));

    private static string? NameOf(MapValue service) => service.Text("name") ?? service.Text("id");

    /// <summary>
    /// The services of terminating gateways, unless the gateway runs only in other datacenters. <c>*</c> if a gateway
    /// has no entry, because something else can write it.
    /// </summary>
    private static HashSet<string> FindLinked(Topology topology, string datacenter)
    {
        var entries = topology.AllConfigEntries.Where(e => e.Kind == "terminating-gateway").ToList();
        var gateways = (
            from defined in topology.Definitions
            from service in defined.Services
            where service.Text("kind") == "terminating-gateway"
            select (Name: NameOf(service), defined.Agent.Datacenter)
        ).Distinct().ToLookup(g => g.Name, g => g.Datacenter);
        var linked = entries
            .Where(e => !gateways.Contains(e.Name) || gateways[e.Name].Contains(datacenter))
            .SelectMany(e => new EntryFields(e.Body).Items("services"))
            .Select(s => s.Text("name"))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (gateways.Any(g => g.Contains(datacenter) && !entries.Exists(e => e.Name == g.Key)))
            linked.Add("*");
        return linked;
    }
}

/// <summary>A connection from a service in the mesh to one of its upstreams.</summary>
/// <param name="Caller">The name of the calling service.</param>
/// <param name="Upstream">Its definition of the upstream.</param>
public sealed record MeshCall(Agent Agent, string Caller, string Destination, MapValue Upstream);

/// <summary>Mesh gateways that forward connections to the servers of their datacenter.</summary>
public static class MeshGateways
{
    /// <summary>
    /// The key in a gateway's <c>meta</c> that marks it for this, set by <c>consul connect envoy -expose-servers</c>.
    /// Source: agent/structs/structs.go and agent/consul/gateway_locator.go.
    /// </summary>
    public const string FederationKey = "consul-wan-federation";

    public static bool LeadsToServers(Service service) =>
        service.Definition.Text("kind") == "mesh-gateway" && service.Definition.Map("meta").Text(FederationKey) == "1";

    /// <summary>Whether secondary datacenters reach the primary one through a gateway on this client.</summary>
    public static bool IsPrimaryGateway(Agent agent, Datacenter datacenter) =>
        !agent.IsServer
        && agent.Services.Any(LeadsToServers)
        && datacenter.Servers.Any(server => server.Acl.IsInPrimary && server.Mesh.FederatesThroughGateways);

    /// <summary>The addresses and ports at which other datacenters reach such gateways of a host.</summary>
    public static IEnumerable<string> FindWanAddresses(IEnumerable<Service> services, string host, string? wanHost)
    {
        foreach (var definition in services.Where(LeadsToServers).Select(s => s.Definition))
        {
            var wan = definition.Map("tagged_addresses").Map("wan");
            var address = wan.Text("address")
                ?? wanHost
                ?? (definition.Text("address") is { Length: > 0 } own ? own : host);
            if ((wan.Number("port") ?? definition.Number("port")) is { } port && address.Length > 0)
                yield return Address.WithPort(address, port);
        }
    }
}
