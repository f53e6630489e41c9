using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The places at which a call in the mesh passes a proxy, in their order.</summary>
public enum ProxyRole
{
    Caller,

    /// <summary>A mesh gateway in the caller's datacenter.</summary>
    LocalGateway,

    /// <summary>A mesh gateway in the datacenter or the peer of the called service.</summary>
    RemoteGateway,

    /// <summary>A sidecar of the called service, or the terminating gateway in front of it.</summary>
    Destination,
}

/// <summary>The proxies at one place of a call's path.</summary>
/// <param name="Hosts">Those that register such a proxy. Empty if the inventory has none.</param>
public sealed record ProxyHop(ProxyRole Role, string Datacenter, IReadOnlyList<Agent> Hosts)
{
    /// <summary>The proxies, if they are gateways. Empty for sidecars.</summary>
    public List<ServiceInstance> Gateways { get; private init; } = [];

    public bool IsMeshGateway => Role is ProxyRole.LocalGateway or ProxyRole.RemoteGateway;

    internal static ProxyHop FromGateways(ProxyRole role, string datacenter, List<ServiceInstance> gateways) =>
        new(role, datacenter, gateways.ConvertAll(gateway => gateway.Agent)) { Gateways = gateways };
}

/// <summary>The <c>mesh_gateway.mode</c> in an upstream and in its proxy. Each is empty if it isn't set.</summary>
internal sealed record GatewayModes(string OfUpstream, string OfProxy)
{
    public static GatewayModes None { get; } = new("", "");

    public static GatewayModes Read(MapValue service, MapValue upstream)
    {
        var proxy = DefinitionKeys.SidecarOf(service)?.Proxy ?? service.Map("proxy");
        return new(MeshPath.ReadMode(new EntryFields(upstream)), MeshPath.ReadMode(new EntryFields(proxy)));
    }
}

/// <summary>Finds the proxies that a call in the mesh needs.</summary>
public static class MeshPath
{
    /// <summary>Lists the proxies from the caller to the instances in the look-up's answer.</summary>
    /// <param name="call">An upstream of this topology that finds instances.</param>
    public static List<ProxyHop> ListHops(Lookup call, Topology topology)
    {
        var instances = call.Answer.Instances;
        var origin = call.Datacenter;
        var place = instances[0].Agent.Datacenter;
        List<ProxyHop> hops = [FindCaller(call, topology)];
        var entries = ServiceMesh.ForTopology(topology).EntriesIn(origin);
        // With an external SNI, the caller's proxy connects to the instances itself.
        if (entries.Find("service-defaults", call.Answer.Service).Has("external_sni"))
            return hops;

        // The answer of a prepared query has the addresses of the sidecars, also from another datacenter.
        if (place != origin && call.Target.Kind == TargetKind.Mesh)
        {
            var mode = FindMode(call, entries);
            if (mode == "local")
                hops.Add(ProxyHop.FromGateways(ProxyRole.LocalGateway, origin, ListMeshGateways(origin, topology)));
            // A peer exports only the addresses of its gateways.
            if (mode is "local" or "remote" || topology.AreSeparate)
                hops.Add(ProxyHop.FromGateways(ProxyRole.RemoteGateway, place, ListMeshGateways(place, topology)));
        }

        if (FindDestination(instances, topology) is { Hosts.Count: > 0 } destination)
            hops.Add(destination);
        return hops;
    }

    public static List<ServiceInstance> ListMeshGateways(string datacenter, Topology topology) =>
        [
            .. from instance in topology.Effects.Catalog.ListInstances(datacenter)
            where instance.Definition.Text("kind") == "mesh-gateway"
            select instance,
        ];

    internal static string ReadMode(EntryFields settings) => settings.In("mesh_gateway").Text("mode");

    /// <remarks>Read in agent/configentry/resolve.go and discoverychain/compile.go of Consul 1.22.7.</remarks>
    private static string FindMode(Lookup call, MeshEntries entries)
    {
        var ofCaller = entries.Find("service-defaults", call.User.Name);
        var upstreams = ofCaller.In("upstream_config");
        var overrides = upstreams.Items("overrides").Where(one => one.Text("name") == call.Destination);
        string[] byPriority =
        [
            call.GatewayModes.OfUpstream,
            .. overrides.Select(ReadMode),
            call.GatewayModes.OfProxy,
            ReadMode(upstreams.In("defaults")),
            ReadMode(ofCaller),
            ReadMode(entries.ProxyDefaults),
            ReadMode(entries.Find("service-defaults", call.Target.Name)),
        ];
        return Array.Find(byPriority, mode => mode != "") ?? "none";
    }

    private static ProxyHop FindCaller(Lookup call, Topology topology)
    {
        var instances = topology.Effects.Catalog.Find(call.Datacenter, call.User.Name);
        return instances.FirstOrDefault()?.Definition.Text("kind") is "ingress-gateway" or "api-gateway"
            ? ProxyHop.FromGateways(ProxyRole.Caller, call.Datacenter, [.. instances])
            : new ProxyHop(ProxyRole.Caller, call.Datacenter, [.. call.Hosts.OfType<Agent>()]);
    }

    /// <summary>The proxies in front of the instances. Null if an instance is native, and so needs none.</summary>
    private static ProxyHop? FindDestination(IReadOnlyList<ServiceInstance> instances, Topology topology)
    {
        if (instances.Any(instance => instance.Definition.Map("connect").Flag("native") is true))
            return null;
        var datacenter = instances[0].Agent.Datacenter;
        if (instances[0].SidecarFor is not null)
            return new ProxyHop(ProxyRole.Destination, datacenter, [.. instances.Select(instance => instance.Agent)]);
        var names = ServiceMesh.ForTopology(topology).EntriesIn(datacenter).ListTerminatingGateways(instances[0].Name);
        var gateways = names.SelectMany(name => topology.Effects.Catalog.Find(datacenter, name));
        return ProxyHop.FromGateways(ProxyRole.Destination, datacenter, [.. gateways]);
    }
}
