using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Tells which features an inventory uses, for the conditions of known bugs. Where a method has the parameter
/// <c>affects</c>, only the entries for which it returns true count.
/// </summary>
public static class IssueConditions
{
    public static bool HasEntry(Topology topology, string kind, Func<EntryFields, bool> affects) =>
        topology.AllConfigEntries.Any(e => e.Kind == kind && affects(new EntryFields(e.Body)));

    public static IEnumerable<EntryFields> Services(EntryFields parent) => parent.Items("services");

    /// <summary>Whether a terminating gateway links a matching service.</summary>
    public static bool HasLinkedService(Topology topology, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "terminating-gateway", e => Services(e).Any(affects));

    public static bool HasResolver(Topology topology, EntryFields service, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "service-resolver", e => e.Text("name") == service.Text("name") && affects(e));

    public static bool HasTransparentProxies(Topology topology) =>
        HasEntry(topology, "proxy-defaults", e => e.Text("mode") == "transparent")
        || HasEntry(topology, "service-defaults", e => e.Text("mode") == "transparent")
        || topology.DistinctAgents.Any(a => a.Services.Any(s => DefinitionKeys.IsTransparentProxy(s.Definition)));

    public static bool FailsOverToPeer(EntryFields resolver)
    {
        var failovers = resolver.In("failover").Map.Entries.Select(entry => entry.Value).OfType<MapValue>();
        return failovers.Any(failover => new EntryFields(failover).Items("targets").Any(IsPeer));
    }

    public static bool IsPeer(EntryFields target) => target.Has("peer");

    /// <summary>
    /// Whether a service has a protocol other than tcp. Its service-defaults entry decides, even if that sets no
    /// protocol. Without such an entry, proxy-defaults decides.
    /// </summary>
    public static bool UsesHttp(Topology topology, EntryFields service) =>
        HasEntry(topology, "service-defaults", e => e.Text("name") == service.Text("name"))
            ? SetsHttp(topology, service)
            : DefaultsToHttp(topology);

    public static bool DefaultsToHttp(Topology topology) =>
        HasEntry(topology, "proxy-defaults", e => e.In("config").Text("protocol") is not ("" or "tcp"));

    public static bool SetsHttp(Topology topology, EntryFields service) =>
        HasEntry(topology, "service-defaults", e =>
            e.Text("name") == service.Text("name") && e.Text("protocol") is not ("" or "tcp")
        );

    public static bool HasPermissions(Topology topology, Func<List<EntryFields>, bool> affects) =>
        HasEntry(topology, "service-intentions", e =>
            e.Items("sources").Any(s => affects(s.Items("permissions").ToList()))
        );

    /// <summary>Whether an intention has a permission that matches the path or a header of requests.</summary>
    public static bool HasPermissionsForRequests(Topology topology) =>
        HasPermissions(topology, all =>
            all.Exists(p => p.In("http").Count("path_exact", "path_prefix", "path_regex", "header") > 0)
        );

    public static IEnumerable<MapValue> ServicesOf(Agent agent) => Catalog.ListDefinitions(agent);

    /// <summary>Whether the host's <c>uses</c> has a service with a tag.</summary>
    public static bool LooksUpTags(Agent agent) =>
        agent
            .Settings.At("uses", "services")
            .ListItems<ScalarValue>()
            .Any(name => LookupTarget.Parse(TargetKind.Service, name.Text, agent.Datacenter).Tags != NameSet.Empty);

    public static IEnumerable<MapValue> UpstreamsOf(Agent agent) =>
        ServicesOf(agent).SelectMany(DefinitionKeys.UpstreamsOf);

    /// <summary>
    /// Whether a bug of gateways is reported for this agent. That is so if the agent defines such a gateway. Gateways
    /// often register themselves, so in a datacenter that defines none, the servers stand for them. Combine it with a
    /// condition for the cluster, such as <see cref="HasGateway"/>.
    /// </summary>
    public static bool StandsForGateway(Agent agent, Datacenter datacenter, params string[] kinds) =>
        HasKind(agent, kinds) || (agent.IsServer && !datacenter.Agents.Any(a => HasKind(a, kinds)));

    /// <summary>Like <see cref="StandsForGateway"/>, for services in the mesh.</summary>
    public static bool StandsForProxies(Agent agent, Datacenter datacenter) =>
        agent.Mesh.HasServices || (agent.IsServer && !datacenter.Agents.Any(a => a.Mesh.HasServices));

    /// <summary>Whether a service or a configuration entry shows such a gateway.</summary>
    public static bool HasGateway(Topology topology, params string[] kinds) =>
        topology.AllConfigEntries.Any(e => kinds.Contains(e.Kind))
        || topology.Definitions.Any(d => d.Services.Any(s => kinds.Contains(s.Text("kind"))));

    private static bool HasKind(Agent agent, string[] kinds) =>
        ServicesOf(agent).Any(s => kinds.Contains(s.Text("kind")));

    public static bool HasMeshGatewayWithHostName(Topology topology)
    {
        var gateways = topology.Definitions.SelectMany(d => d.Services).Where(s => s.Text("kind") == "mesh-gateway");
        return gateways.Any(gateway => IsHostName(WanAddressOf(gateway)));

        static string? WanAddressOf(MapValue service) =>
            service.Map("tagged_addresses").Map("wan").Text("address") ?? service.Text("address");
    }

    public static bool IsHostName(string? address) => Uri.CheckHostName(address) == UriHostNameType.Dns;

    public static bool IsFederated(Topology topology) => topology.Datacenters.Length > 1 && !topology.AreSeparate;

    public static bool HasOwnWanAddress(Agent agent) =>
        agent.Ports.SerfWan.IsOpen
        && agent.Config.Text("advertise_addr_wan") is { Length: > 0 } wan
        && wan != agent.AdvertisedAddress
        && wan != agent.Address;

    /// <summary>
    /// Whether the agent advertises an IPv6 address. If it advertises a template, the host's address decides, because
    /// the template probably returns that address.
    /// </summary>
    public static bool AdvertisesIPv6(Agent agent) =>
        Address.IsIPv6(Address.IsIP(agent.AdvertisedAddress) ? agent.AdvertisedAddress : agent.Address);

    public static bool HasDefaults(Topology topology, Func<EntryFields, bool> affects) =>
        HasEntry(topology, "proxy-defaults", affects) || HasEntry(topology, "service-defaults", affects);

    /// <summary>
    /// Whether <c>mesh_gateway.mode</c> has one of these values in a configuration entry, a proxy or an upstream.
    /// </summary>
    public static bool HasGatewayMode(Topology topology, params string[] modes)
    {
        if (HasDefaults(topology, e => modes.Contains(e.In("mesh_gateway").Text("mode"))))
            return true;
        var owners = topology.Definitions.SelectMany(d => d.Services).SelectMany(ListProxyAndUpstreams);
        return owners.Any(owner => modes.Contains(owner.Map("mesh_gateway").Text("mode")));

        static IEnumerable<MapValue> ListProxyAndUpstreams(MapValue service) =>
            [.. DefinitionKeys.UpstreamsOf(service), DefinitionKeys.SidecarOf(service)?.Proxy ?? service.Map("proxy")];
    }

    /// <summary>
    /// Whether the cluster probably has peerings. Only the servers store peerings, so this looks for settings that
    /// enable peering or name a peer.
    /// </summary>
    public static bool UsesPeering(Topology topology) =>
        HasEntry(topology, "exported-services", e => Services(e).Any(s => s.Items("consumers").Any(IsPeer)))
        || HasEntry(topology, "service-resolver", LeadsToPeer)
        || topology.Definitions.Any(MentionsPeering);

    private static bool MentionsPeering(AgentDefinitions defined)
    {
        if (defined.Agent.Config.Map("peering").Flag("enabled") is true)
            return true;
        var upstreams = defined.Services.SelectMany(DefinitionKeys.UpstreamsOf);
        return upstreams.Any(upstream => DefinitionKeys.IsSet(upstream, "destination_peer"));
    }

    public static bool LeadsToPeer(EntryFields resolver) =>
        IsPeer(resolver.In("redirect")) || FailsOverToPeer(resolver);
}
