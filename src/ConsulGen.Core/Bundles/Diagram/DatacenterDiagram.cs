using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The diagram of one datacenter.</summary>
internal sealed class DatacenterDiagram
{
    /// <summary>If there are more servers, several share a node.</summary>
    private const int MaxServers = 9;

    private const int MaxClientGroups = 6;

    private const int MaxLoadBalancers = 4;

    /// <summary>If there are more zones, they have no boxes.</summary>
    private const int MaxZones = 8;

    private readonly Datacenter _datacenter;
    private readonly AlikeAgents _alike;
    private readonly DiagramIds _ids;
    private readonly bool _hasZones;
    private readonly Dictionary<Agent, string> _nodeOf = new(ReferenceEqualityComparer.Instance);
    private readonly List<(string? Zone, DiagramNode Node)> _servers = [];
    private readonly List<(string? Zone, DiagramNode Node)> _clients = [];
    private readonly List<(DiagramNode Node, List<LoadBalancer> Balancers)> _balancers = [];
    private readonly List<string> _notes = [];

    private readonly string _id;

    private DatacenterDiagram(Datacenter datacenter, AlikeAgents alike, string id)
    {
        _datacenter = datacenter;
        _alike = alike;
        _id = id;
        _ids = new DiagramIds(id);
        _hasZones = Zones().Length is > 0 and <= MaxZones;
    }

    public static DatacenterBox Draw(Datacenter datacenter, AlikeAgents alike, string? primary, string id) =>
        new DatacenterDiagram(datacenter, alike, id).Build(primary);

    private DatacenterBox Build(string? primary)
    {
        var servers =
            _datacenter.Servers.Length <= MaxServers
                ? [.. _datacenter.Servers.Select(s => new List<Agent> { s })]
                : AgentGroups.Create(_datacenter.Servers, _alike, MaxServers, _hasZones);
        var clients = AgentGroups.Create(_datacenter.Clients, _alike, MaxClientGroups, _hasZones);
        var ofAll = servers.Count > 0 && clients.Count > 0 ? NoteShared("agents", [.. servers, .. clients], []) : [];
        AddServers(servers, NoteShared("servers", servers, ofAll));
        Add(clients, NoteShared("clients", clients, ofAll), _clients);
        AddLoadBalancers();
        return new DatacenterBox(
            _id,
            _datacenter.Name,
            [.. ZoneBoxes()],
            [.. _balancers.Select(b => b.Node)],
            [.. Flows()]
        )
        {
            Title = PrimaryDatacenter.IsPrimary(_datacenter.Name, primary)
                ? $"{_datacenter.Name} (primary)"
                : _datacenter.Name,
            Notes = [.. _notes],
        };
    }

    /// <summary>Adds a note with the facts that all hosts have, if these are in several nodes.</summary>
    /// <param name="hosts">The facts of each host.</param>
    /// <param name="noted">The facts that an earlier note has for these hosts.</param>
    /// <returns>The facts that the nodes leave out.</returns>
    private List<HostFact> NoteShared(string role, int nodes, IEnumerable<List<HostFact>> hosts, List<HostFact> noted)
    {
        if (nodes < 2)
            return noted;
        var shared = hosts.Aggregate((common, next) => [.. common.Intersect(next)]).Except(noted).ToList();
        if (shared.Count > 0)
            _notes.Add($"all {role}: {string.Join("; ", HostLabels.Describe(shared))}");
        return [.. noted, .. shared];
    }

    private List<HostFact> NoteShared(string role, List<List<Agent>> nodes, List<HostFact> noted) =>
        NoteShared(role, nodes.Count, nodes.SelectMany(SkipAlike).Select(a => HostLabels.ListFacts([a])), noted);

    private List<Agent> SkipAlike(List<Agent> agents) =>
        [.. agents.DistinctBy(a => (object?)_alike.GroupOf(a) ?? a.BundlePath)];

    private string[] Zones() =>
        [.. _datacenter.Agents.Select(a => a.Zone).OfType<string>().Distinct().Order(NaturalOrder.Instance)];

    private void AddServers(List<List<Agent>> groups, List<HostFact> noted)
    {
        if (groups.Count == 0 && !_datacenter.Clients.IsEmpty)
            _servers.Add(
                (
                    null,
                    new DiagramNode(_ids.Next('n'), NodeKind.Elsewhere, "servers elsewhere", ["not in this inventory"])
                )
            );
        Add(groups, noted, _servers);
        // With a single node, there is no other end for an arrow.
        if (_datacenter.ServerCount > 1 && _servers is [var only])
            _servers[0] = only with { Node = only.Node with { Lines = [.. only.Node.Lines, .. RaftLabel()] } };
    }

    private void Add(List<List<Agent>> groups, List<HostFact> noted, List<(string? Zone, DiagramNode Node)> nodes)
    {
        foreach (var agents in groups)
        {
            var facts = HostLabels.ListFacts(SkipAlike(agents)).Except(noted);
            var node = HostLabels.Node(_ids.Next('n'), agents, facts, saysZone: !_hasZones);
            nodes.Add((_hasZones ? agents[0].Zone : null, node));
            foreach (var agent in agents)
                _nodeOf[agent] = node.Id;
        }
    }

    private void AddLoadBalancers()
    {
        var groups = GroupLoadBalancers().ToList();
        var facts = _datacenter.LoadBalancers.Select(b => HostLabels.ListFacts([b]));
        var noted = NoteShared("load balancers", groups.Count, facts, []);
        foreach (var group in groups)
            _balancers.Add((HostLabels.Node(_ids.Next('n'), group, HostLabels.ListFacts(group).Except(noted)), group));
    }

    private IEnumerable<List<LoadBalancer>> GroupLoadBalancers()
    {
        var all = _datacenter.LoadBalancers;
        if (all.Length <= MaxLoadBalancers)
            return all.Select(b => new List<LoadBalancer> { b });
        var alike = all.GroupBy(b => string.Join('\n', HostLabels.Listeners([b]))).Select(g => g.ToList()).ToList();
        return alike.Count <= MaxLoadBalancers ? alike : [[.. all]];
    }

    private IEnumerable<ZoneBox> ZoneBoxes()
    {
        foreach (var zone in (_hasZones ? Zones() : []).Append(null))
        {
            ImmutableArray<DiagramNode> servers = [.. _servers.Where(s => s.Zone == zone).Select(s => s.Node)];
            ImmutableArray<DiagramNode> clients = [.. _clients.Where(c => c.Zone == zone).Select(c => c.Node)];
            if (servers.Length + clients.Length > 0)
                yield return new ZoneBox(zone, servers, clients);
        }
    }

    private IEnumerable<Flow> Flows()
    {
        ImmutableArray<string> servers = [.. _servers.Select(s => s.Node.Id)];
        ImmutableArray<string> clients = [.. _clients.Select(c => c.Node.Id)];
        if (servers.Length > 1 && RaftLabel() is { IsEmpty: false } raft)
            yield return new Flow(FlowKind.Raft, servers, [], raft);
        if (servers.Length > 0 && clients.Length > 0)
        {
            var ports = PortLabels.All(_datacenter.Servers, Connections.ToServers);
            yield return new Flow(FlowKind.Client, clients, servers, [ports.Length > 0 ? ports : "rpc, serf_lan"]);
        }

        foreach (var flow in BalancedFlows())
            yield return flow;
    }

    private ImmutableArray<string> RaftLabel() =>
        PortLabels.All(_datacenter.Servers, Connections.AmongServers) is { Length: > 0 } ports ? ["raft " + ports] : [];

    /// <summary>Load balancers that forward the same ports to the same agents share an arrow.</summary>
    private IEnumerable<Flow> BalancedFlows() =>
        from offer in _balancers.SelectMany(b => Offers(b.Balancers).Select(o => (b.Node.Id, o.Label, o.To)))
        group offer.Id by (offer.Label, offer.To) into same
        select new Flow(FlowKind.Balanced, [.. same], [.. same.Key.To.Split(' ')], [same.Key.Label]);

    /// <summary>The ports and nodes behind load balancers, for each role.</summary>
    private IEnumerable<(string Label, string To)> Offers(List<LoadBalancer> balancers) =>
        balancers
            .SelectMany(b => b.Listeners)
            .Where(l => !l.Backends.IsEmpty)
            .GroupBy(l => (Role: l.Role.Key, To: NodesOf(l.Backends)))
            .Select(g =>
                (
                    PortLabels.Join(
                        g.GroupBy(l => l.Name.Name)
                            .Select(l =>
                                PortLabels.Describe(
                                    l.SelectMany(x => x.Backends)
                                        .Distinct(ReferenceEqualityComparer.Instance)
                                        .Cast<Agent>(),
                                    l.Key
                                )
                            )
                    ),
                    g.Key.To
                )
            );

    private string NodesOf(ImmutableArray<Agent> agents) => string.Join(' ', agents.Select(a => _nodeOf[a]).Distinct());
}

/// <summary>
/// Groups similar agents, so that a diagram has few nodes. If there are still too many groups, it ignores differences
/// in services, then in ports, then in releases.
/// </summary>
internal static class AgentGroups
{
    private static readonly ImmutableArray<Func<GroupKey, GroupKey>> Simplifications =
    [
        key => key,
        key => key with { Services = "" },
        key => key with { Services = "", Ports = "" },
        _ => new GroupKey(null, "", ""),
    ];

    /// <param name="maxGroups">The largest number of groups, unless there are more zones or pools.</param>
    /// <param name="byZone">Whether agents of different zones are in different groups.</param>
    public static List<List<Agent>> Create(ImmutableArray<Agent> agents, AlikeAgents alike, int maxGroups, bool byZone)
    {
        var groups = new List<List<Agent>>();
        foreach (var simplify in Simplifications)
        {
            var same = agents.GroupBy(a => (byZone ? a.Zone : null, a.Pool?.Name, simplify(alike.Share(a, CreateKey))));
            groups = [.. same.Select(group => group.ToList())];
            if (groups.Count <= maxGroups)
                break;
        }

        return groups;
    }

    private static GroupKey CreateKey(Agent agent) =>
        new(agent.Version, PortLabels.KeyOf(agent), string.Join('\n', agent.Services.Select(s => s.Name)));

    private sealed record GroupKey(ConsulVersion? Version, string Ports, string Services);
}
