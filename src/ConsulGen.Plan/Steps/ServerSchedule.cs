namespace ConsulGen.Plan;

/// <summary>
/// The order in which a running datacenter's servers change: one at a time, new servers before removed ones, and
/// restarts while enough servers run. Each move is simulated on a <see cref="RaftCluster"/>.
/// </summary>
internal sealed class ServerSchedule
{
    /// <summary>The smallest number of voters that tolerates a stopped one.</summary>
    private const int Safe = 3;

    private readonly List<PendingServer> _joins = [];
    private readonly List<PendingServer> _leaves = [];
    private readonly List<PendingServer> _changes = [];

    /// <summary>The server at each gossip address.</summary>
    private readonly Dictionary<(NetworkAddress, Port), string> _places = [];

    private readonly List<ServerMove> _given = [];
    private readonly int _most;

    /// <summary>The key for redundancy zones that the datacenter uses until autopilot's settings change.</summary>
    private readonly string? _zoneTag;

    private RaftCluster _cluster;

    private ServerSchedule(DatacenterChange datacenter)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        _joins.AddRange(datacenter.AddedServers.Select(a => new PendingServer(a, Unused(names, a.Name))));
        _leaves.AddRange(datacenter.RemovedServers.Select(a => new PendingServer(a, Unused(names, a.Name))));
        var kept = datacenter.KeptServers.Select(a => new PendingServer(a, Unused(names, a.Name))).ToList();
        _changes.AddRange(kept.Where(k => AgentUpdates.Find(k.Change) >= AgentUpdate.Restart));
        foreach (var pending in _leaves.Concat(kept))
            _places[EndpointOf(pending.Change.Old)] = pending.Server;
        var before = new Dictionary<Agent, string>(ReferenceEqualityComparer.Instance);
        foreach (var pending in _leaves.Concat(kept))
            if (pending.Change.Old is { } old)
                before[old] = pending.Server;
        _cluster = RaftCluster.WithVoters(before.Keys, s => before[s]);
        _zoneTag = before.Keys.Select(Autopilot.ZoneTagOf).FirstOrDefault(t => t is not null);
        _most = Math.Max(_cluster.Voters, Voters.QuorumOf(datacenter.New).Voters);
    }

    /// <summary>A server that hasn't changed yet.</summary>
    /// <param name="server">A unique name.</param>
    private sealed class PendingServer(AgentChange change, string server)
    {
        public AgentChange Change { get; } = change;

        public string Server { get; } = server;
    }

    public static ImmutableArray<ServerMove> Create(DatacenterChange datacenter)
    {
        var schedule = new ServerSchedule(datacenter);
        while (schedule.Next() is { } pending)
            schedule.Schedule(pending);
        return [.. schedule._given];
    }

    /// <summary>
    /// The first server whose address is free and whose move keeps the quorum. If there is none, the first whose
    /// address is free, and otherwise the first.
    /// </summary>
    private PendingServer? Next()
    {
        PendingServer? free = null,
            any = null;
        foreach (var (pending, list) in Preferred())
        {
            any ??= pending;
            if (
                list != _leaves
                && _places.TryGetValue(EndpointOf(pending.Change.New), out var holder)
                && holder != pending.Server
            )
                continue;
            free ??= pending;
            if (!QuorumEffect.Simulate(_cluster, [.. MovesOf(pending, list).SelectMany(m => m.Effects)]).StopsWrites)
                return pending;
        }

        return free ?? any;
    }

    private IEnumerable<(PendingServer Pending, List<PendingServer> List)> Preferred()
    {
        var voters = _cluster.Voters;
        var joins = _joins.Select(t => (t, _joins));
        var leaves = _leaves.Select(t => (t, _leaves));
        var changes = _changes.Select(t => (t, _changes));
        if (voters <= _most && _joins.Count > 0)
            return joins.Concat(changes).Concat(leaves);
        return voters > Safe || _changes.Count == 0
            ? leaves.Concat(joins).Concat(changes)
            : changes.Concat(leaves).Concat(joins);
    }

    private void Schedule(PendingServer pending)
    {
        var list =
            _joins.Contains(pending) ? _joins
            : _leaves.Contains(pending) ? _leaves
            : _changes;
        foreach (var (kind, effects) in MovesOf(pending, list))
        {
            var effect = QuorumEffect.Simulate(_cluster, effects.AsSpan());
            if (!effect.IsAllowed)
                throw new InvalidOperationException($"the move of {pending.Server} would cost the quorum");
            _given.Add(new ServerMove(kind, pending.Change, effect));
            _cluster = effect.After;
        }

        if (list != _joins)
            _places.Remove(EndpointOf(pending.Change.Old));
        if (list != _leaves)
            _places[EndpointOf(pending.Change.New)] = pending.Server;
        list.Remove(pending);
    }

    private ImmutableArray<(ServerMoveKind Kind, ImmutableArray<RaftMove> Effects)> MovesOf(
        PendingServer pending,
        List<PendingServer> list
    )
    {
        var (voted, votes) = (MayVote(pending.Change.Old), MayVote(pending.Change.New));
        var (was, zone) = (ZoneOf(pending.Change.Old), ZoneOf(pending.Change.New));
        ImmutableArray<RaftMove> comes = votes
            ? [new(RaftMoveKind.Join, pending.Server, zone), new(RaftMoveKind.Promote, pending.Server)]
            : [new(RaftMoveKind.Join, pending.Server)];
        ImmutableArray<RaftMove> goes = [new(RaftMoveKind.Leave, pending.Server)];
        if (list == _joins)
            return [(ServerMoveKind.Join, comes)];
        if (list == _leaves)
            return [(ServerMoveKind.Leave, goes)];
        // The only voter can't leave, because no server would remain to accept it again.
        if (AgentUpdates.Find(pending.Change) == AgentUpdate.Rejoin && _cluster.Voters > (voted ? 1 : 0))
            return [(ServerMoveKind.Depart, goes), (ServerMoveKind.Return, comes)];
        ImmutableArray<RaftMove> restarts =
        [
            new(RaftMoveKind.Stop, pending.Server),
            new(RaftMoveKind.Start, pending.Server),
        ];
        // A change of its vote or zone counts as a new voter.
        return [(ServerMoveKind.Restart, voted == votes && was == zone ? restarts : [.. restarts, .. goes, .. comes])];
    }

    private static bool MayVote(Agent? server) => server is not null && Voters.MayVote(server);

    private string? ZoneOf(Agent? server) =>
        MayVote(server) && server is { Version.IsEnterprise: true } ? Autopilot.ZoneOf(server, _zoneTag) : null;

    private static (NetworkAddress, Port) EndpointOf(Agent? agent) => agent?.GossipEndpoint ?? default;

    private static string Unused(HashSet<string> names, string name)
    {
        while (!names.Add(name))
            name += "'";
        return name;
    }
}

internal enum ServerMoveKind
{
    Join,

    Leave,

    Restart,

    /// <summary>Leaves the cluster, to join again with another identity.</summary>
    Depart,

    /// <summary>Joins again after <see cref="Depart"/>.</summary>
    Return,
}

/// <summary>A change of one server while the others don't change.</summary>
internal sealed record ServerMove(ServerMoveKind Kind, AgentChange Change, QuorumEffect Quorum)
{
    public bool IsInPlace => Kind is ServerMoveKind.Restart or ServerMoveKind.Depart or ServerMoveKind.Return;
}

/// <summary>
/// Addresses that one agent takes over from another. The new agent waits until the old one has moved or left.
/// </summary>
internal sealed class AddressHandovers
{
    private readonly Dictionary<(NetworkAddress, Port), AgentChange> _leavers = [];
    private readonly HashSet<AgentChange> _awaited = new(ReferenceEqualityComparer.Instance);

    public AddressHandovers(DatacenterChange datacenter)
    {
        foreach (var agent in datacenter.Agents)
            if (agent.Old is { Address.Length: > 0 } old && agent.New?.GossipEndpoint != old.GossipEndpoint)
                _leavers.TryAdd(old.GossipEndpoint, agent);
        foreach (var agent in datacenter.Agents)
            if (FindPreviousOwner(agent) is { } leaver)
                _awaited.Add(leaver);
    }

    /// <summary>Whether another agent gets its address.</summary>
    public bool HandsOverAddress(AgentChange agent) => _awaited.Contains(agent);

    /// <summary>The number of agents that must move before it, one after another.</summary>
    public int CountMovesBefore(AgentChange agent)
    {
        var turn = 0;
        // Agents that swap addresses form a loop. addresses-swapped reports it.
        for (var at = FindPreviousOwner(agent); at is not null && turn < _leavers.Count; at = FindPreviousOwner(at))
            turn++;
        return turn;
    }

    private AgentChange? FindPreviousOwner(AgentChange agent) =>
        agent.New is { Address.Length: > 0 } next
        && _leavers.TryGetValue(next.GossipEndpoint, out var leaver)
        && !ReferenceEquals(leaver, agent)
            ? leaver
            : null;
}
