namespace ConsulGen.Plan;

/// <summary>
/// Compares a running cluster with the inventory. Skips datacenters whose state was not captured, because gossip shows
/// only one.
/// </summary>
public sealed class DriftCheck
{
    private readonly Topology _topology;
    private readonly List<Difference> _found = [];

    /// <summary>Members that run under another name than in the inventory. Each is reported once.</summary>
    private readonly HashSet<string> _renamed = new(StringComparer.OrdinalIgnoreCase);

    private DriftCheck(Topology topology) => _topology = topology;

    /// <param name="rafts">The peers of each datacenter.</param>
    public static ImmutableArray<Difference> Run(
        Topology topology,
        ImmutableArray<LiveMember> members,
        IEnumerable<ImmutableArray<LivePeer>> rafts,
        ImmutableArray<LiveAgent> agents
    )
    {
        var check = new DriftCheck(topology);
        foreach (
            var datacenter in members
                .GroupBy(m => m.Datacenter, StringComparer.OrdinalIgnoreCase)
                .OrderBy(g => g.Key, StringComparer.Ordinal)
        )
            check.Members(datacenter.Key, [.. datacenter]);
        foreach (var peers in rafts)
            check.Raft(members, peers);
        foreach (var agent in agents)
            check.Self(agent);
        return
        [
            .. check
                ._found.Distinct()
                .OrderBy(d => d.Datacenter, StringComparer.Ordinal)
                .ThenBy(d => d.Node, NaturalOrder.Instance)
                .ThenBy(d => d.Kind, StringComparer.Ordinal),
        ];
    }

    private void Members(string name, List<LiveMember> members)
    {
        if (Find(name) is not { } datacenter)
        {
            Add("datacenter-unknown", name, name, "", name, $"{name} is not in the inventory");
            return;
        }

        // Two members can have the same name during a name conflict. The running one counts.
        var live = members
            .GroupBy(m => m.Name, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(g => g.Key, g => g.OrderBy(m => m.HasLeft).First(), StringComparer.OrdinalIgnoreCase);
        var known = new HashSet<string>(datacenter.Agents.Select(a => a.NodeName), StringComparer.OrdinalIgnoreCase);
        var unknownMembers = members.Where(m => !known.Contains(m.Name)).ToList();
        foreach (var agent in datacenter.Agents)
        {
            if (live.TryGetValue(agent.NodeName, out var member) && !member.HasLeft)
            {
                Compare(agent, member);
                continue;
            }

            // Another name at the same address is one difference, not two.
            if (unknownMembers.Find(m => !m.HasLeft && IsAt(agent, m)) is { } other)
            {
                unknownMembers.Remove(other);
                _renamed.Add(other.Name);
                Add(
                    "member-renamed",
                    name,
                    agent.NodeName,
                    agent.NodeName,
                    other.Name,
                    $"the cluster knows it as {other.Name}"
                );
                Compare(agent, other);
            }
            else if (Tenancy.PartitionOf(agent) is null) // gossip tells of one partition
            {
                var left = member is not null;
                Add(
                    "member-missing",
                    name,
                    agent.NodeName,
                    "alive",
                    member?.Status ?? "",
                    left ? "has left the cluster" : "is not a member of the cluster"
                );
            }
        }

        foreach (var member in unknownMembers.Where(m => !m.HasLeft))
            Add(
                "member-unknown",
                name,
                member.Name,
                "",
                Address.WithPort(member.Address, member.Port),
                $"{(member.IsServer ? "server" : "client")} at {Address.WithPort(member.Address, member.Port)} "
                    + $"({member.Status}) is not in the inventory"
            );
    }

    private void Compare(Agent agent, LiveMember member)
    {
        var (dc, node) = (agent.Datacenter, agent.NodeName);
        if (member.Status != "alive")
            Add("member-failed", dc, node, "alive", member.Status, $"has the status {member.Status}");
        Version(agent, member.Version);
        if (agent.IsServer != member.IsServer)
            Add(
                "role-differs",
                dc,
                node,
                agent.Role.Name,
                Role(member.IsServer),
                $"runs as a {Role(member.IsServer)}, expected a {agent.Role}"
            );
        if (!IsAt(agent, member) && Address.IsIP(agent.AdvertisedAddress))
        {
            var (meant, live) = (
                Address.WithPort(agent.AdvertisedAddress, agent.Ports.SerfLan),
                Address.WithPort(member.Address, member.Port)
            );
            Add("address-differs", dc, node, meant, live, $"has the address {live}, expected {meant}");
        }
    }

    private void Version(Agent agent, string live)
    {
        // If the inventory sets no version, there is nothing to compare.
        if (!agent.Install.IsPinned || Running(agent, live) is not { } running || running == agent.Version)
            return;
        Add(
            "version-differs",
            agent.Datacenter,
            agent.NodeName,
            agent.Version.ToString(),
            live,
            $"runs Consul {live}, expected {agent.Version}"
        );
    }

    /// <summary>
    /// The running release. Consul's build names Enterprise, but not FIPS (<c>VersionWithMetadata</c> in
    /// agent/config/runtime.go). Null for a custom build.
    /// </summary>
    public static ConsulVersion? Running(Agent agent, string live) =>
        ConsulVersion.Parse(live) is not { } release ? null
        : release.Edition == "ent" && agent.Version.IsFips ? release with { Edition = agent.Version.Edition }
        : release;

    private void Raft(ImmutableArray<LiveMember> members, ImmutableArray<LivePeer> peers)
    {
        // Raft's list doesn't contain the datacenter, so find it by the servers' names.
        var datacenter = _topology.Datacenters.MaxBy(d => d.Servers.Count(s => peers.Any(p => IsSameServer(s, p))));
        if (datacenter is null || !datacenter.Servers.Any(s => peers.Any(p => IsSameServer(s, p))))
            datacenter = Find(members.FirstOrDefault()?.Datacenter ?? "") ?? datacenter;
        if (datacenter is null)
            return;
        var name = datacenter.Name;
        foreach (var server in datacenter.Servers)
        {
            if (peers.FirstOrDefault(p => IsSameServer(server, p)) is not { } peer)
            {
                Add(
                    "peer-missing",
                    name,
                    server.NodeName,
                    "voter",
                    "",
                    "is not in Raft's list of servers, so it has no vote and no data"
                );
                continue;
            }

            // Autopilot decides which server of a redundancy zone votes.
            if (peer.IsVoter ? !Voters.MayVote(server) : Voters.AlwaysVotes(server))
                Add(
                    peer.IsVoter ? "voter-unexpected" : "not-a-voter",
                    name,
                    server.NodeName,
                    peer.IsVoter ? "no voter" : "voter",
                    peer.IsVoter ? "voter" : "no voter",
                    peer.IsVoter ? "can vote, expected a read replica" : "has no vote"
                );
            if (server.NodeId is { } id && peer.Id != id && peer.Id.Length == 36)
                Add(
                    "node-id-differs",
                    name,
                    server.NodeName,
                    id,
                    peer.Id,
                    $"has the node ID {peer.Id} in Raft, expected {id}"
                );
        }

        Zones(datacenter, peers);
        foreach (var peer in peers.Where(p => !datacenter.Servers.Any(s => IsSameServer(s, p))))
            Add(
                "peer-unknown",
                name,
                peer.Node,
                "",
                peer.Address,
                $"Raft has a server at {peer.Address} that is not in the inventory"
            );
        if (!peers.Any(p => p.IsLeader))
            Add("no-leader", name, name, "leader", "", "has no leader");
    }

    /// <summary>
    /// Each redundancy zone has one voter. If a zone has no healthy server, autopilot adds a second voter in another
    /// zone.
    /// </summary>
    private void Zones(Datacenter datacenter, ImmutableArray<LivePeer> peers)
    {
        var zones = datacenter
            .Servers.Where(s => Voters.MayVote(s) && Autopilot.ZoneOf(s) is not null)
            .Select(s => (Server: s, Peer: peers.FirstOrDefault(p => IsSameServer(s, p))))
            .GroupBy(s => Autopilot.ZoneOf(s.Server), StringComparer.Ordinal)
            .Select(z =>
                (
                    Name: z.Key,
                    IsLost: z.All(s => s.Peer is null),
                    Voters: z.Where(s => s.Peer is { IsVoter: true }).Select(s => s.Server.NodeName).ToList()
                )
            )
            .ToList();
        var isShort = zones.Exists(z => z.Voters.Count == 0);
        // Servers that are missing in Raft are reported already.
        foreach (
            var (zone, _, voters) in zones.Where(z => isShort ? z.Voters.Count == 0 && !z.IsLost : z.Voters.Count > 1)
        )
            Add(
                "zone-voters-differ",
                datacenter.Name,
                datacenter.Name,
                "1",
                voters.Count.ToString(CultureInfo.InvariantCulture),
                voters.Count == 0
                    ? $"no server of redundancy zone {zone} votes, expected one"
                    : $"{string.Join(" and ", voters)} vote, expected only one server of redundancy zone {zone}"
            );
    }

    private void Self(LiveAgent live)
    {
        var agent = Find(live.Datacenter)
            ?.Agents.FirstOrDefault(a => string.Equals(a.NodeName, live.Name, StringComparison.OrdinalIgnoreCase));
        if (agent is null)
        {
            if (!_renamed.Contains(live.Name))
                Add(
                    "agent-unknown",
                    live.Datacenter,
                    live.Name,
                    "",
                    live.Name,
                    $"the agent in {live.File} is not in the inventory"
                );
            return;
        }

        Version(agent, live.Version);
        if (agent.IsServer != live.IsServer)
            Add(
                "role-differs",
                agent.Datacenter,
                agent.NodeName,
                agent.Role.Name,
                Role(live.IsServer),
                $"runs as a {Role(live.IsServer)}, expected a {agent.Role}"
            );
        if (agent.NodeId is { } id && id != live.NodeId)
            Add(
                "node-id-differs",
                agent.Datacenter,
                agent.NodeName,
                id,
                live.NodeId,
                $"has the node ID {live.NodeId}, expected {id}"
            );
    }

    /// <summary>Compares names or addresses, because old servers list addresses instead of names.</summary>
    private static bool IsSameServer(Agent server, LivePeer peer) =>
        string.Equals(server.NodeName, peer.Node, StringComparison.OrdinalIgnoreCase)
        || peer.Address == Address.WithPort(server.AdvertisedAddress, server.Ports.Server);

    private static bool IsAt(Agent agent, LiveMember member) =>
        member.Port == agent.Ports.SerfLan.Number
        && Address.IsIP(member.Address)
        && Address.Canonical(member.Address) == Address.Canonical(agent.AdvertisedAddress);

    private static string Role(bool isServer) => isServer ? "server" : "client";

    private Datacenter? Find(string name) =>
        _topology.Datacenters.FirstOrDefault(d => string.Equals(d.Name, name, StringComparison.OrdinalIgnoreCase));

    private void Add(string kind, string datacenter, string node, string expected, string live, string message) =>
        _found.Add(new Difference(kind, datacenter, node, expected, live, message));
}

/// <summary>A difference between the running cluster and the inventory.</summary>
/// <param name="Kind">Part of the JSON output, so it must not change.</param>
/// <param name="Node">The name in the inventory, or in the cluster if the inventory doesn't have the node.</param>
/// <param name="Expected">The inventory's value. Empty if there is none.</param>
/// <param name="Live">The cluster's value. Empty if there is none.</param>
public sealed record Difference(
    string Kind,
    string Datacenter,
    string Node,
    string Expected,
    string Live,
    string Message
);
