using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Answers look-ups from the <see cref="Catalog"/>, as Consul does. Not thread-safe.</summary>
/// <remarks>agent/dns.go and agent/consul/prepared_query_endpoint.go of Consul 1.22.7.</remarks>
internal sealed class LookupResolver(Topology topology)
{
    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    private readonly Dictionary<(LookupTarget, string, Authorizer?), Answer> _answers = [];

    private readonly ILookup<string, PreparedQuery> _queries =
        topology.PreparedQueries.ToLookup(query => query.Name, IgnoreCase);

    private readonly ILookup<string, KvPair> _keys = topology.KvPairs.ToLookup(pair => pair.Key);

    private Catalog Catalog => topology.Effects.Catalog;

    /// <param name="origin">The datacenter of the user.</param>
    /// <param name="rights">Null if the user can read everything, or if its rights are unknown.</param>
    public Answer Resolve(LookupTarget target, string origin, Authorizer? rights) =>
        _answers.GetOrAdd((target, origin, rights), _ => ResolveUncached(target, origin, rights));

    private Answer ResolveUncached(LookupTarget target, string origin, Authorizer? rights)
    {
        if (target.Kind == TargetKind.Mesh)
            return ResolveInMesh(target, origin);
        if (FindDatacenter(target.Datacenter, origin) is not { } datacenter)
            return DescribeUnreachable(target.Datacenter, origin);
        return target.Kind switch
        {
            TargetKind.Query => ResolveQuery(target, datacenter, rights),
            TargetKind.Tag => ResolveTag(target.Name, datacenter),
            TargetKind.Key => ResolveKey(target.Name, datacenter, rights),
            TargetKind.Node => ResolveNode(target.Name, datacenter),
            _ => Search(target, origin, SelectTag(target.Tag), rights),
        };
    }

    private Answer ResolveInMesh(LookupTarget target, string origin)
    {
        var entries = ServiceMesh.ForTopology(topology).EntriesIn(origin);
        var first = new MeshTarget(target.Name, target.Datacenter, target.Peer) { Subset = target.Subset };
        return SearchSubset(first).AddFailovers([.. entries.ListFailovers(first).Select(SearchSubset)]);

        Answer SearchSubset(MeshTarget one)
        {
            if (one.IsInOtherTenancy || entries.Find("service-defaults", one.Name).Has("destination"))
                return Answer.Unknown;
            var subset = entries.Find("service-resolver", one.Name).In("subsets").Map.Map(one.Subset);
            var filter = new EntryFields(subset).Text("filter");
            var selection = new Selection(ServiceFilter.Parse(filter) ?? (_ => null), "matches the filter");
            // With an external SNI, proxies call the instances themselves.
            var isExternal = entries.Find("service-defaults", one.Name).Has("external_sni");
            var kind = isExternal ? TargetKind.Service : TargetKind.Mesh;
            return Search(new(kind, one.Name, one.Datacenter) { Peer = one.Peer }, origin, selection, rights: null);
        }
    }

    private Answer ResolveQuery(LookupTarget target, Datacenter datacenter, Authorizer? rights)
    {
        if (FindQuery(target.Name, datacenter.Name) is not { } query)
            return new Answer(Outcome.UndeclaredObject, "the inventory has no such prepared query");
        var definition = query.IsTemplate ? QueryTemplate.Render(query, target.Name) : query.Definition;
        if (definition?.Text("service") is not { } service)
            return Answer.Unknown;

        var kind = target.IsForProxy || definition.Flag("connect") is true ? TargetKind.Mesh : TargetKind.Service;
        var local = new LookupTarget(kind, service, datacenter.Name);
        var selection = SelectForQuery(definition);
        var failover = new EntryFields(definition.Map("failover"));
        var failovers = ListFailovers(local, failover).Select(SearchIn).ToList();
        if (failover.Has("nearest_n") && !InventoryScope.ShowsAllDatacenters(topology))
            failovers.Add(Answer.Unknown);
        return SearchIn(local).AddFailovers(failovers);

        Answer SearchIn(LookupTarget place) => Search(place, datacenter.Name, selection, rights);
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

    private Answer ResolveTag(string tag, Datacenter datacenter)
    {
        var all = Catalog.ListServices(datacenter.Name).SelectMany(instances => instances);
        var matches = all.ToLookup(instance => instance.HasTag(tag, StringComparer.Ordinal));
        if (matches.Contains(true))
            return new Answer(Outcome.Found) { Instances = [.. matches[true]] };
        if (matches.Contains(null) || Catalog.MayHaveUndeclared(datacenter.Name, service: null))
            return Answer.Unknown;
        return new Answer(Outcome.UndeclaredService, "no service of the inventory has this tag");
    }

    private Answer ResolveKey(string key, Datacenter datacenter, Authorizer? rights)
    {
        var isPrefix = key.EndsWith('/');
        var named = isPrefix
            ? topology.KvPairs.Where(p => p.Key.StartsWith(key, StringComparison.Ordinal))
            : _keys[key];
        var pairs = named.Where(pair => pair.Datacenter == datacenter.Name).ToList();
        if (rights is not null)
        {
            var resource = new AclResource("key", key, isPrefix);
            var mustList = isPrefix && datacenter.Servers.Any(server => server.Acl.ChecksKeyLists);
            if (mustList && rights.GetAccess(new AclResource("key", key)) < Access.List)
                return new Answer(Outcome.Denied, $"the token lacks `list` on `{resource.ToString().Truncate()}`");
            // Consul silently leaves out the keys below a prefix that the token can't read.
            var parts = rights.Resources.Where(resource.Includes).Append(resource);
            if (parts.All(part => rights.GetAccess(part) == Access.Deny))
                return Deny(resource);
        }

        if (pairs.Count == 0)
            return new Answer(Outcome.UndeclaredObject, "the inventory doesn't set it");
        // A key with `once` belongs to the application as soon as it exists.
        return pairs.Exists(pair => pair.IsCreatedOnce) ? Answer.Unknown : new Answer(Outcome.Found);
    }

    private static Answer ResolveNode(string name, Datacenter datacenter) =>
        datacenter.Agents.Any(agent => IgnoreCase.Equals(agent.NodeName, name))
            ? new Answer(Outcome.Found)
            : new Answer(Outcome.UndeclaredObject, "the inventory has no such node");

    /// <summary>Searches one service in one datacenter or peer, without a failover.</summary>
    private Answer Search(LookupTarget target, string origin, Selection selection, Authorizer? rights)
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
            return new Answer(Outcome.Unknown) { Service = service, Instances = instances };
        if (instances.Count > 0)
            return new Answer(Outcome.NoMatch, $"`{shown}` has no sidecar") { Service = service };
        if (rights is not null && !CanReadAnyNode(rights))
            return Deny(new AclResource("node", "", IsPrefix: true));
        if (Catalog.MayHaveUndeclared(datacenter, service))
            return new Answer(Outcome.Unknown) { Service = service };
        if (Catalog.Declares(service))
            return new Answer(Outcome.NoMatch, $"`{shown}` has no instance in {datacenter}") { Service = service };
        return new Answer(Outcome.UndeclaredService, $"the inventory has no service `{shown}`") { Service = service };
    }

    private static Answer Select(string service, List<ServiceInstance> all, Selection selection, Authorizer? rights)
    {
        var matches = all.ToLookup(instance => selection.Test(instance));
        var visible = matches[true].Where(instance => rights is null || CanRead(rights, instance)).ToList();
        if (visible.Count > 0)
            return new Answer(Outcome.Found) { Service = service, Instances = visible };
        if (matches.Contains(null))
            return new Answer(Outcome.Unknown) { Service = service, Instances = [.. matches[null]] };
        if (matches[true].FirstOrDefault() is not { } hidden)
            return new(Outcome.NoMatch, $"no instance of `{service.Truncate()}` {selection.Text}")
            {
                Service = service,
            };
        return rights!.CanRead("service", hidden.Name)
            ? new Answer(Outcome.Denied, $"the token lacks `read` on the nodes of `{service.Truncate()}`")
            : Deny(new AclResource("service", hidden.Name));
    }

    private Answer SearchPeer(LookupTarget target, string origin, Selection selection)
    {
        var sides = PeeringSide.Find(topology);
        var peering = sides.FirstOrDefault(side => side.Local.Name == origin && side.Peer.Name == target.Peer);
        if (peering is null)
            return Answer.Unknown;
        if (!peering.Imports(target.Name, topology))
            return new Answer(Outcome.Unreachable, $"{target.Peer} doesn't export `{target.Name.Truncate()}`");
        return Search(target with { Datacenter = target.Peer, Peer = "" }, target.Peer, selection, rights: null);
    }

    /// <summary>The sidecars of a service, or else the instances that a terminating gateway forwards to.</summary>
    private List<ServiceInstance> FindMeshEndpoints(string service, string datacenter)
    {
        var proxies = Catalog.FindInMesh(datacenter, service).ToList();
        return proxies.Count == 0 && HasGateway(service, datacenter) ? [.. Catalog.Find(datacenter, service)] : proxies;
    }

    /// <summary>A gateway can register itself, and something else can write its entry.</summary>
    private bool HasGateway(string service, string datacenter)
    {
        const string Kind = "terminating-gateway";
        var entries = ServiceMesh.ForTopology(topology).EntriesIn(datacenter);
        var gateways = Catalog.ListServices(datacenter).Where(one => one.First().Definition.Text("kind") == Kind);
        if (gateways.Any(gateway => entries.Find(Kind, gateway.Key).Map.IsEmpty))
            return true;
        return entries
            .FindAll(Kind)
            .Where(entry => entry.Items("services").Select(linked => linked.Text("name")).Any(Covers))
            .Select(entry => entry.Text("name"))
            .Any(gateway => Catalog.Find(datacenter, gateway).Any() || MayRegisterItself(gateway));

        bool Covers(string linked) => linked == MeshTarget.AnyService || IgnoreCase.Equals(linked, service);

        bool MayRegisterItself(string gateway) =>
            Catalog.MayHaveUndeclared(datacenter, gateway)
            || (!Catalog.Declares(gateway) && !InventoryScope.RestrictsRegistration(topology));
    }

    /// <summary>The datacenter with this name, if a user in the origin can reach it.</summary>
    private Datacenter? FindDatacenter(string name, string origin) =>
        topology.AreSeparate && !IgnoreCase.Equals(name, origin)
            ? null
            : topology.Datacenters.FirstOrDefault(datacenter => IgnoreCase.Equals(datacenter.Name, name));

    private Answer DescribeUnreachable(string datacenter, string origin) =>
        InventoryScope.ShowsAllDatacenters(topology)
            ? new Answer(Outcome.Unreachable, $"{origin} isn't federated with a datacenter `{datacenter.Truncate()}`")
            : Answer.Unknown;

    private static Answer Deny(AclResource resource) =>
        new(Outcome.Denied, $"the token lacks `read` on `{resource.ToString().Truncate()}`");

    private static bool CanRead(Authorizer rights, ServiceInstance instance) =>
        rights.CanRead("service", instance.Name) && rights.CanRead("node", instance.Agent.NodeName);

    private static bool CanReadAnyNode(Authorizer rights) =>
        rights.AllowsByDefault || rights.Grants.Allowing().Any(grant => grant.Kind == "node");

    private static Selection SelectTag(string tag) =>
        new(instance => tag == "" ? true : instance.HasTag(tag, IgnoreCase), $"has the tag `{tag.Truncate()}`");

    private static Selection SelectForQuery(MapValue query)
    {
        var tags = query["tags"]?.Texts().ToList() ?? [];
        if (query.Map("template").Flag("remove_empty_tags") is true)
            tags.RemoveAll(tag => tag == "");
        var serviceMeta = query.Map("service_meta");
        var nodeMeta = query.Map("node_meta");
        if (tags is [[not '!', ..] only] && serviceMeta.IsEmpty && nodeMeta.IsEmpty)
            return SelectTag(only);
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
