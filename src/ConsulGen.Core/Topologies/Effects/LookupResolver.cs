using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Answers look-ups from the <see cref="Catalog"/>, as Consul does. Not thread-safe.</summary>
/// <remarks>agent/dns.go and agent/consul/prepared_query_endpoint.go of Consul 1.22.7.</remarks>
/// <param name="topology">Has the hosts, with their instances.</param>
/// <param name="objects">
/// Have the entries, queries and keys. An object of an earlier topology hides one of a later one that has its name.
/// </param>
public sealed class LookupResolver(Topology topology, params ImmutableArray<Topology> objects)
{
    private const string Gateway = "terminating-gateway";

    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    private readonly Dictionary<string, TagIndex> _tags = [];
    private readonly Dictionary<(LookupTarget, string, Authorizer?), LookupResult> _answers = [];
    private readonly Dictionary<string, MeshEntries> _entries = [];

    private readonly ILookup<string, PreparedQuery> _queries =
        objects.SelectMany(source => source.PreparedQueries).ToLookup(query => query.Name, IgnoreCase);

    private readonly ILookup<string, KvPair> _keys = objects.SelectMany(source => source.KvPairs).ToLookup(p => p.Key);

    private Catalog Catalog => topology.Effects.Catalog;

    /// <summary>Where these entries send a call in the mesh. Any other look-up keeps its target.</summary>
    public IEnumerable<LookupTarget> Route(Lookup lookup)
    {
        if (lookup.Call is not { } call)
            return [lookup.Target];
        var ends = EntriesIn(lookup.Datacenter).Route(call).Keys;
        return ends.Where(end => !end.IsInOtherTenancy).Select(LookupTarget.FromMesh);
    }

    /// <summary>Answers as Consul does if all instances are healthy.</summary>
    /// <param name="origin">The datacenter of the user.</param>
    /// <param name="rights">Null if the user can read everything, or if its rights are unknown.</param>
    public LookupResult Resolve(LookupTarget target, string origin, Authorizer? rights = null) =>
        _answers.GetOrAdd((target, origin, rights), _ => ResolveUncached(target, origin, rights));

    /// <summary>The instances that a job selects, and that its relabel rules keep.</summary>
    internal LookupResult ResolveJob(ScrapeJob job, Datacenter datacenter)
    {
        var selected = Resolve(LookupTarget.FromSelector(job.Selector, datacenter.Name), datacenter.Name);
        var instances = selected.Instances.ToList();
        // A job for all services scrapes the servers if its rules give them another port.
        if (job is { Selector.SelectsAll: true, SetsAddress: true })
            instances.AddRange(Catalog.Find(datacenter.Name, Catalog.ServerService));
        if (instances.Count == 0)
            return selected;
        var kept = instances.ToLookup(new Relabeler(job).Keeps);
        if (kept.Contains(null))
            return new LookupResult(Outcome.Unknown) { Instances = [.. kept[true], .. kept[null]] };
        if (kept.Contains(true))
            return new LookupResult(Outcome.Found) { Instances = [.. kept[true]] };
        var isInDoubt = Catalog.MayHaveUndeclaredMatch(datacenter.Name, job.Selector);
        var outcome = isInDoubt ? Outcome.OutsideInventory : Outcome.NoMatch;
        return new LookupResult(outcome, "the job's `relabel_configs` drop each service that it selects");
    }

    private MeshEntries EntriesIn(string datacenter)
    {
        var entries = objects.Reverse().SelectMany(source => ServiceMesh.ListEntries(source, datacenter));
        return _entries.GetOrAdd(datacenter, _ => new MeshEntries(entries, datacenter, topology.AreSeparate));
    }

    private LookupResult ResolveUncached(LookupTarget target, string origin, Authorizer? rights)
    {
        if (target.Kind == TargetKind.Mesh)
            return ResolveInMesh(target, origin);
        if (FindDatacenter(target.Datacenter, origin) is not { } datacenter)
            return DescribeUnreachable(target.Datacenter, origin);
        return target.Kind switch
        {
            TargetKind.Query => ResolveQuery(target, datacenter, rights),
            TargetKind.Search => ResolveSelector(target.Selector!, datacenter.Name),
            TargetKind.Key => ResolveKey(target, datacenter, rights),
            TargetKind.Node => ResolveNode(target.Name, datacenter),
            _ => Search(target, origin, SelectTags(target.Tags), rights),
        };
    }

    private LookupResult ResolveInMesh(LookupTarget target, string origin)
    {
        var entries = EntriesIn(origin);
        var first = new MeshTarget(target.Name, target.Datacenter, target.Peer) { Subset = target.Subset };
        return SearchSubset(first).AddFailovers([.. entries.ListFailovers(first).Select(SearchSubset)]);

        LookupResult SearchSubset(MeshTarget next)
        {
            var defaults = entries.Find("service-defaults", next.Name);
            if (next.IsInOtherTenancy || defaults.Has("destination"))
                return LookupResult.Unknown;
            var subset = entries.Find("service-resolver", next.Name).In("subsets").Map.Map(next.Subset);
            var filter = new EntryFields(subset).Text("filter");
            var selection = new Selection(ServiceFilter.Parse(filter) ?? (_ => null), "matches the filter");
            // With an external SNI, proxies call the instances themselves.
            var kind = defaults.Has("external_sni") ? TargetKind.Service : TargetKind.Mesh;
            return Search(new(kind, next.Name, next.Datacenter) { Peer = next.Peer }, origin, selection, rights: null);
        }
    }

    private LookupResult ResolveQuery(LookupTarget target, Datacenter datacenter, Authorizer? rights)
    {
        if (FindQuery(target.Name, datacenter.Name) is not { } query)
            return new LookupResult(Outcome.UndeclaredObject, "the inventory has no such prepared query");
        var definition = query.IsTemplate ? QueryTemplate.Render(query, target.Name) : query.Definition;
        if (definition?.Text("service") is not { } service)
            return LookupResult.Unknown;

        var kind = target.IsForProxy || definition.Flag("connect") is true ? TargetKind.Mesh : TargetKind.Service;
        var local = new LookupTarget(kind, service, datacenter.Name);
        var selection = SelectForQuery(definition);
        var failover = new EntryFields(definition.Map("failover"));
        var failovers = ListFailovers(local, failover).Select(SearchIn).ToList();
        if (failover.Has("nearest_n") && !InventoryScope.ShowsAllDatacenters(topology))
            failovers.Add(new LookupResult(Outcome.OutsideInventory, "the inventory has no other datacenter"));
        return SearchIn(local).AddFailovers(failovers);

        LookupResult SearchIn(LookupTarget place) => Search(place, datacenter.Name, selection, rights);
    }

    /// <summary>The query with the exact name, or else the template with the longest prefix.</summary>
    private PreparedQuery? FindQuery(string name, string datacenter)
    {
        for (var length = name.Length; length >= 0; length--)
            foreach (var query in _queries[name[..length]])
                if (query.Datacenter == datacenter && (length == name.Length || query.IsTemplate))
                    return query;
        return null;
    }

    /// <summary>The inventory doesn't show which datacenters are the nearest, so all of them count.</summary>
    private IEnumerable<LookupTarget> ListFailovers(LookupTarget local, EntryFields failover)
    {
        if (failover.Has("nearest_n") && !topology.AreSeparate)
            foreach (var other in topology.Datacenters.Where(other => other.Name != local.Datacenter))
                yield return local with { Datacenter = other.Name };
        foreach (var name in failover.Scalars("datacenters"))
            yield return local with { Datacenter = name.Text };
        foreach (var target in failover.Items("targets"))
            yield return target.Has("peer")
                ? local with { Peer = target.Text("peer") }
                : local with { Datacenter = target.Text("datacenter") };
    }

    private LookupResult ResolveSelector(ServiceSelector selector, string datacenter)
    {
        var names = selector.Services;
        var candidates = names.IsEmpty
            ? _tags.GetOrAdd(datacenter, IndexServices).ListCandidates(selector)
            : names.Items.Distinct(IgnoreCase).SelectMany(name => Catalog.Find(datacenter, name));
        var matches = candidates.Where(IsRegistered).ToLookup(selector.Selects);
        if (matches.Contains(true))
            return new LookupResult(Outcome.Found) { Instances = [.. matches[true]] };
        var certainOutcome = names.IsEmpty ? Outcome.UndeclaredService : Outcome.NoMatch;
        var isInDoubt = matches.Contains(null) || Catalog.MayHaveUndeclaredMatch(datacenter, selector);
        return new LookupResult(isInDoubt ? Outcome.OutsideInventory : certainOutcome, DescribeMiss());

        TagIndex IndexServices(string name) => new(Catalog.ListServices(name).SelectMany(instances => instances));

        string DescribeMiss()
        {
            var tags = selector.Tags.Items.Length > 1 ? "all of these tags" : "this tag";
            if (names.IsEmpty)
                return selector.SelectsAll ? "the inventory has no service" : $"no service of the inventory has {tags}";
            return matches[false].Any(instance => selector.Names(instance.Name))
                ? $"no such instance has {tags}"
                : $"the inventory has no instance of {names.Describe("service")}";
        }
    }

    private LookupResult ResolveKey(LookupTarget target, Datacenter datacenter, Authorizer? rights)
    {
        var key = target.Name;
        var isPrefix = target.IsPrefix;
        var named = isPrefix
            ? objects.SelectMany(source => source.KvPairs).Where(p => p.Key.StartsWith(key, StringComparison.Ordinal))
            : _keys[key];
        var pairs = named.Where(pair => pair.Datacenter == datacenter.Name).ToList();
        if (rights is not null)
        {
            var resource = new AclResource("key", key, isPrefix);
            var mustList = isPrefix && datacenter.Servers.Any(server => server.Acl.ChecksKeyLists);
            if (mustList && rights.GetAccess(new AclResource("key", key)) < Access.List)
                return Deny(resource, "list");
            // Consul silently leaves out the keys below a prefix that the token can't read. So the look-up is denied
            // only if the token can read none of them.
            var parts = rights.Resources.Where(resource.Includes).Append(resource);
            if (parts.All(part => rights.GetAccess(part) == Access.Deny))
                return Deny(resource);
            if (pairs.Count > 0 && !pairs.Exists(pair => rights.CanRead("key", pair.Key)))
                return Deny(new AclResource("key", pairs[0].Key));
        }

        if (pairs.Count == 0)
            return new LookupResult(Outcome.UndeclaredObject, "the inventory doesn't set it");
        // The application can change or delete a key with `once`, so such a key's answer is unknown.
        return pairs.TrueForAll(pair => pair.IsCreatedOnce) ? LookupResult.Unknown : new LookupResult(Outcome.Found);
    }

    private static LookupResult ResolveNode(string name, Datacenter datacenter) =>
        datacenter.Agents.Any(agent => IgnoreCase.Equals(agent.NodeName, name))
            ? new LookupResult(Outcome.Found)
            : new LookupResult(Outcome.UndeclaredObject, "the inventory has no such node");

    /// <summary>Searches one service in one datacenter or peer, without a failover.</summary>
    private LookupResult Search(LookupTarget target, string origin, Selection selection, Authorizer? rights)
    {
        if (target.Peer != "")
            return SearchPeer(target, origin, selection);
        if (FindDatacenter(target.Datacenter, origin)?.Name is not { } datacenter)
            return DescribeUnreachable(target.Datacenter, origin);

        var service = target.Name;
        var instances = Catalog.Find(datacenter, service).ToList();
        var candidates = target.Kind == TargetKind.Mesh ? FindMeshEndpoints(service, datacenter) : instances;
        // Look-ups ignore case, but ACL rules need the registered name of each instance.
        var spellings = candidates.Select(instance => instance.Name).Distinct().DefaultIfEmpty(service).ToList();
        if (rights is not null && !spellings.Exists(name => rights.CanRead("service", name)))
            return Deny(new AclResource("service", spellings[0]));
        if (candidates.Count > 0)
            return Select(service, candidates, selection, rights);

        var shown = service.Truncate();
        if (instances.Exists(instance => instance.App is not null || !instance.Agent.IsManaged))
            return new LookupResult(Outcome.Unknown) { Service = service, Instances = instances };
        if (instances.Count > 0)
        {
            var mayHaveGateway = MayHaveUndeclaredGateway(service, datacenter);
            return Miss(mayHaveGateway ? Outcome.OutsideInventory : Outcome.NoMatch, $"`{shown}` has no sidecar");
        }

        if (rights is not null && !CanReadAnyNode(rights))
            return Deny(new AclResource("node", "", IsPrefix: true));
        var isInDoubt = Catalog.MayHaveUndeclared(datacenter, service);
        var outcome = Catalog.Declares(service) ? Outcome.NoMatch : Outcome.UndeclaredService;
        var reason = outcome == Outcome.NoMatch
            ? $"`{shown}` has no instance in {datacenter}"
            : $"the inventory has no service `{shown}`";
        return Miss(isInDoubt ? Outcome.OutsideInventory : outcome, reason);

        LookupResult Miss(Outcome outcome, string reason) => new(outcome, reason) { Service = service };
    }

    private bool IsRegistered(ServiceInstance instance) => !topology.Effects.Rights.DeniesRegistration(instance);

    private LookupResult Select(string service, List<ServiceInstance> all, Selection selection, Authorizer? rights)
    {
        // The result of a test is null if the inventory doesn't show it.
        var matches = all.ToLookup(instance => selection.Test(instance));
        var selected = matches[true];
        var visible = selected.Where(instance => rights is null || CanRead(rights, instance)).ToList();
        var registered = visible.FindAll(IsRegistered);
        if (registered.Count > 0)
            return new LookupResult(Outcome.Found) { Service = service, Instances = registered };
        if (matches.Contains(null))
            return new LookupResult(Outcome.Unknown) { Service = service, Instances = [.. matches[null]] };
        if (visible is [{ App: { } app } denied, ..])
            return new(Outcome.Unregistered, $"the app `{app.Name}` may not register `{denied.Name.Truncate()}`")
            {
                Service = service,
                Instances = visible,
                DeniedResource = new AclResource("service", denied.Name),
            };
        if (selected.FirstOrDefault() is not { } hidden)
            return new(Outcome.NoMatch, $"no instance of `{service.Truncate()}` {selection.Text}")
            {
                Service = service,
            };
        if (!rights!.CanRead("service", hidden.Name))
            return Deny(new AclResource("service", hidden.Name));
        return new LookupResult(Outcome.Denied, "the token lacks `read` on the nodes of the instances")
        {
            DeniedResource = new AclResource("node", hidden.Agent.NodeName),
        };
    }

    private LookupResult SearchPeer(LookupTarget target, string origin, Selection selection)
    {
        var sides = PeeringSide.Find(topology);
        var peering = sides.FirstOrDefault(side => side.Local.Name == origin && side.Peer.Name == target.Peer);
        if (peering is null)
            return new LookupResult(Outcome.OutsideInventory, $"the inventory has no peer `{target.Peer.Truncate()}`");
        if (!peering.Imports(target.Name, topology))
            return new LookupResult(Outcome.Unreachable, $"{target.Peer} doesn't export `{target.Name.Truncate()}`");
        return Search(target with { Datacenter = target.Peer, Peer = "" }, target.Peer, selection, rights: null);
    }

    /// <summary>The sidecars of a service, or else the instances that a terminating gateway forwards to.</summary>
    private List<ServiceInstance> FindMeshEndpoints(string service, string datacenter)
    {
        var proxies = Catalog.FindInMesh(datacenter, service).ToList();
        if (proxies.Count > 0)
            return proxies;
        var gateways = EntriesIn(datacenter).ListTerminatingGateways(service);
        var hasGateway = gateways.Any(gateway => Catalog.Find(datacenter, gateway).Any());
        return hasGateway ? [.. Catalog.Find(datacenter, service)] : [];
    }

    /// <summary>
    /// Whether a terminating gateway that the inventory doesn't fully show can lead to the service. A gateway can
    /// register itself, and something else can write its entry.
    /// </summary>
    private bool MayHaveUndeclaredGateway(string service, string datacenter)
    {
        var entries = EntriesIn(datacenter);
        var gateways = Catalog.ListServices(datacenter).Where(s => s.First().Definition.Text("kind") == Gateway);
        return gateways.Any(gateway => entries.Find(Gateway, gateway.Key).Map.IsEmpty)
            || entries.ListTerminatingGateways(service).Any(MayRegisterItself);

        bool MayRegisterItself(string gateway) =>
            Catalog.MayHaveUndeclared(datacenter, gateway)
            || (!Catalog.Declares(gateway) && !InventoryScope.RestrictsRegistration(topology));
    }

    /// <summary>The datacenter with this name, if a user in the origin can reach it.</summary>
    private Datacenter? FindDatacenter(string name, string origin) =>
        topology.AreSeparate && !IgnoreCase.Equals(name, origin)
            ? null
            : topology.Datacenters.FirstOrDefault(datacenter => IgnoreCase.Equals(datacenter.Name, name));

    private LookupResult DescribeUnreachable(string datacenter, string origin)
    {
        var outcome = InventoryScope.ShowsAllDatacenters(topology) ? Outcome.Unreachable : Outcome.OutsideInventory;
        return new LookupResult(outcome, $"{origin} isn't federated with a datacenter `{datacenter.Truncate()}`");
    }

    private static LookupResult Deny(AclResource resource, string access = "read") =>
        new(Outcome.Denied, $"the token lacks `{access}` on `{resource.ToString().Truncate()}`")
        {
            DeniedResource = resource,
        };

    private static bool CanRead(Authorizer rights, ServiceInstance instance) =>
        rights.CanRead("service", instance.Name) && rights.CanRead("node", instance.Agent.NodeName);

    private static bool CanReadAnyNode(Authorizer rights) =>
        rights.AllowsByDefault || rights.Grants.Allowing().Any(grant => grant.Kind == "node");

    private static Selection SelectTags(NameSet tags)
    {
        return new Selection(Test, $"has {tags.Describe("tag")}");

        bool? Test(ServiceInstance instance)
        {
            bool? matches = true;
            foreach (var tag in tags.Items)
                matches &= instance.HasTag(tag, IgnoreCase);
            return matches;
        }
    }

    private static Selection SelectForQuery(MapValue query)
    {
        var tags = query["tags"]?.Texts().ToList() ?? [];
        if (query.Map("template").Flag("remove_empty_tags") is true)
            tags.RemoveAll(tag => tag == "");
        var serviceMeta = query.Map("service_meta");
        var nodeMeta = query.Map("node_meta");
        if (tags is [[not '!', ..] only] && serviceMeta.IsEmpty && nodeMeta.IsEmpty)
            return SelectTags(new([only]));
        return new Selection(Test, "has the tags and the metadata of the query");

        bool? Test(ServiceInstance instance)
        {
            bool? matches = true;
            foreach (var tag in tags)
                matches &= tag.StartsWith('!')
                    ? !instance.HasTag(tag[1..], IgnoreCase)
                    : instance.HasTag(tag, IgnoreCase);
            foreach (var entry in serviceMeta.Entries)
                matches &= instance.HasMeta(entry.Key, $"{entry.Value}");
            foreach (var entry in nodeMeta.Entries)
                matches &= instance.HasNodeMeta(entry.Key, $"{entry.Value}");
            return matches;
        }
    }

    /// <param name="Text">Continues "no instance of `web`".</param>
    private sealed record Selection(InstanceTest Test, string Text);
}
