using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>What a <see cref="NameReference"/> refers to.</summary>
public enum NameKind
{
    Datacenter,
    Peer,
    Service,
    Policy,
}

/// <summary>A place where the inventory refers to a datacenter, a peer, a service or a policy by its name.</summary>
/// <param name="Name">It can be empty, or contain placeholders.</param>
/// <param name="Owner">The definition that contains it.</param>
/// <param name="Siblings">The mapping that contains it, whose other keys can say where to look for the name.</param>
public sealed record NameReference(ScalarValue Name, NameOwner Owner, EntryFields Siblings)
{
    /// <summary>
    /// All such places, by the kind of their owner. A path goes through lists, and <c>*</c> stands for any key. Names
    /// that define or configure something, such as the <c>name</c> of an entry, aren't references.
    /// </summary>
    private static readonly (string Owner, NameKind Kind, string Paths)[] Places =
    [
        (NameOwner.Grant, NameKind.Policy, "policies"),
        (NameOwner.Query, NameKind.Datacenter, "failover.datacenters failover.targets.datacenter"),
        (NameOwner.Query, NameKind.Peer, "failover.targets.peer"),
        (NameOwner.Query, NameKind.Service, "service"),
        (NameOwner.Server, NameKind.Datacenter, "acl_datacenter primary_datacenter"),
        (NameOwner.Upstream, NameKind.Datacenter, "datacenter"),
        (NameOwner.Upstream, NameKind.Peer, "destination_peer"),
        (NameOwner.Upstream, NameKind.Service, "destination_name"),
        (NameOwner.Watch, NameKind.Datacenter, "datacenter"),
        (NameOwner.Watch, NameKind.Peer, "peer"),
        (NameOwner.Watch, NameKind.Service, "service"),
        ("exported-services", NameKind.Peer, "services.consumers.peer services.consumers.peer_name"),
        ("exported-services", NameKind.Service, "services.name"),
        ("http-route", NameKind.Service, "rules.services.name"),
        ("ingress-gateway", NameKind.Service, "listeners.services.name"),
        ("sameness-group", NameKind.Peer, "members.peer"),
        ("service-defaults", NameKind.Peer, "upstream_config.defaults.peer upstream_config.overrides.peer"),
        ("service-defaults", NameKind.Service, "upstream_config.overrides.name"),
        ("service-intentions", NameKind.Peer, "sources.peer"),
        ("service-intentions", NameKind.Service, "sources.name"),
        ("service-resolver", NameKind.Datacenter, "redirect.datacenter failover.*.targets.datacenter"),
        ("service-resolver", NameKind.Datacenter, "failover.*.datacenters"),
        ("service-resolver", NameKind.Peer, "redirect.peer failover.*.targets.peer"),
        ("service-resolver", NameKind.Service, "redirect.service failover.*.service failover.*.targets.service"),
        ("service-router", NameKind.Service, "routes.destination.service"),
        ("service-splitter", NameKind.Service, "splits.service"),
        ("tcp-route", NameKind.Service, "services.name"),
        ("terminating-gateway", NameKind.Service, "services.name"),
    ];

    /// <summary>Hosts that share a setting can give the same position more than once.</summary>
    public static IEnumerable<NameReference> Find(Topology topology, NameKind kind) =>
        from place in Places
        where place.Kind == kind
        let paths = place.Paths.Split(' ').Select(path => path.Split('.')).ToList()
        from owner in NameOwner.Find(topology, place.Owner)
        from path in paths
        from found in Follow(owner.Body, path, owner.Body)
        select new NameReference(found.Name, owner, new EntryFields(found.Parent));

    /// <summary>The services that are looked up in this cluster, and not in a peer or a namespace.</summary>
    public static IEnumerable<NameReference> FindServices(Topology topology) =>
        Find(topology, NameKind.Service).Where(reference => NamesLocalService(reference.Siblings));

    private static bool NamesLocalService(EntryFields keys) =>
        keys.Count("peer", "namespace", "partition", "sameness_group") == 0
        && keys.Count("destination_peer", "destination_namespace", "destination_partition") == 0
        && keys.Text("destination_type") != "prepared_query";

    private static IEnumerable<(ScalarValue Name, MapValue Parent)> Follow(
        Value? value,
        string[] path,
        MapValue parent
    ) =>
        (value, path) switch
        {
            (ListValue list, _) => list.Items.SelectMany(item => Follow(item, path, parent)),
            (ScalarValue { Kind: not ScalarKind.Null } name, []) => [(name, parent)],
            (MapValue map, ["*", .. var rest]) => map.Entries.SelectMany(entry => Follow(entry.Value, rest, map)),
            (MapValue map, [var key, .. var rest]) => Follow(new EntryFields(map)[key], rest, map),
            _ => [],
        };
}

/// <summary>A definition that can contain a <see cref="NameReference"/>.</summary>
/// <param name="Kind">One of the constants, or the kind of a configuration entry.</param>
/// <param name="Name">For an upstream that of its service. Empty for a server or a watch.</param>
/// <param name="Datacenter">Null if it applies in all datacenters.</param>
public sealed record NameOwner(string Kind, string Name, string? Datacenter, MapValue Body)
{
    public const string Grant = "role, token or app";
    public const string Query = "prepared query";
    public const string Server = "server";
    public const string Upstream = "upstream";
    public const string Watch = "watch";

    /// <summary>Names the owner in the middle of a sentence, such as "the prepared query `db`".</summary>
    public override string ToString() =>
        Kind switch
        {
            Server or Watch => $"a {Kind} in {Datacenter}",
            Upstream => $"an upstream of `{Name.Truncate()}`",
            Grant or Query => $"the {Kind} `{Name.Truncate()}`",
            _ => $"the {Kind} entry `{Name.Truncate()}`",
        };

    internal static IEnumerable<NameOwner> Find(Topology topology, string kind) =>
        kind switch
        {
            Grant =>
                from grant in topology.AclDefinitions.GrantsIn(topology)
                select new NameOwner(kind, grant.Name, null, grant.Source),
            Query =>
                from query in topology.PreparedQueries
                where !query.Definition.HasPlaceholders // Consul fills in the variables of a template.
                select new NameOwner(kind, query.Name, query.Datacenter, query.Definition),
            Server =>
                from server in topology.Datacenters.SelectMany(d => d.Servers)
                select new NameOwner(kind, "", server.Datacenter, server.Config),
            Upstream =>
                from defined in topology.Definitions
                from service in defined.Services
                from upstream in DefinitionKeys.UpstreamsOf(service)
                select new NameOwner(kind, service.Text("name") ?? "", defined.Agent.Datacenter, upstream),
            Watch =>
                from agent in topology.DistinctConfigs
                from watch in agent.Config["watches"].ListItems<MapValue>()
                select new NameOwner(kind, "", agent.Datacenter, watch),
            _ =>
                from entry in topology.AllConfigEntries
                where entry.Kind == kind
                select new NameOwner(kind, entry.Name, entry.Datacenter, entry.Body),
        };
}
