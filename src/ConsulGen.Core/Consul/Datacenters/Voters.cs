namespace ConsulGen.Core;

/// <summary>
/// The servers that vote in Raft. In Enterprise, read replicas don't vote, and only one server of each redundancy zone
/// does (documentation "Redundancy zones"). In the community edition, all servers vote.
/// </summary>
public static class Voters
{
    /// <summary>
    /// The servers that can vote at the same time. Any server of a redundancy zone can be its voter, so this takes the
    /// first one.
    /// </summary>
    public static ImmutableArray<Agent> Select(IEnumerable<Agent> servers)
    {
        var zones = new HashSet<string>(StringComparer.Ordinal);
        return [.. servers.Where(s => MayVote(s) && (Autopilot.ZoneOf(s) is not { } zone || zones.Add(zone)))];
    }

    public static ImmutableArray<Agent> Select(Datacenter datacenter) => Select(datacenter.Servers);

    /// <summary>Whether the server is no read replica.</summary>
    public static bool MayVote(Agent server) =>
        server.IsServer && !(server.Version.IsEnterprise && IsMarked(server.Config));

    /// <summary>Whether the server votes if it is healthy, whatever the others do.</summary>
    public static bool AlwaysVotes(Agent server) => MayVote(server) && Autopilot.ZoneOf(server) is null;

    /// <summary>
    /// The state that these servers reach in <c>consul operator raft list-peers</c>, such as "voters".
    /// </summary>
    public static string WordFor(IReadOnlyCollection<Agent> servers) =>
        servers.All(AlwaysVotes) ? "a voter"
        : servers.Any(MayVote) ? "a voter, or a peer if it has no vote"
        : "a peer";

    public static Quorum QuorumOf(Datacenter? datacenter) => new(datacenter is null ? 0 : Select(datacenter).Length);

    /// <summary>
    /// Whether the configuration makes the server a read replica. The key has its present name since 1.9.1.
    /// </summary>
    public static bool IsMarked(MapValue config) =>
        (config.Flag("read_replica") ?? config.Flag("non_voting_server")) is true;
}

/// <summary>
/// The quorum for a number of voters. Source: Consul's documentation "Consensus protocol", deployment table.
/// </summary>
public readonly record struct Quorum(int Voters)
{
    /// <summary>The number of voters that must run for writes and elections.</summary>
    public int Size => (Voters / 2) + 1;

    /// <summary>The number of voters that can fail. 0 if there are none.</summary>
    public int Tolerance => Math.Max(0, Voters - Size);

    /// <summary>The smallest number of failures that stops writes. 0 if there are no voters.</summary>
    public int FailuresToStop => Voters == 0 ? 0 : Tolerance + 1;

    /// <summary>What messages call the voters. If some servers don't vote, "server" would be ambiguous.</summary>
    public string VoterNoun(int servers) => Voters == servers ? "server" : "voter";
}

/// <summary>A server in Raft's list of peers.</summary>
/// <param name="Id">In lower case, as Consul stores it.</param>
/// <param name="Address">The advertised address with the RPC port.</param>
/// <param name="MayVote">False for a read replica.</param>
/// <param name="Zone">The redundancy zone, of which one server votes. Null if it has none.</param>
/// <param name="Stop">The command that stops the server.</param>
public sealed record Peer(
    string Name,
    string Id,
    string Address,
    string DataDirectory,
    bool MayVote,
    string? Zone,
    string Stop
)
{
    /// <summary>Seven servers can lose their quorum in 63 ways, and clusters shouldn't have more servers.</summary>
    private const int MaxServers = 7;

    /// <summary>All servers of a datacenter. Empty if a peers.json for them can't be written in advance.</summary>
    public static ImmutableArray<Peer> FromServers(Datacenter datacenter)
    {
        ImmutableArray<Peer> peers = [.. datacenter.Servers.Select(FromServers).OfType<Peer>()];
        return
            peers.Length == datacenter.Servers.Length
            && peers.Length is >= 2 and <= MaxServers
            && peers.DistinctBy(p => p.Id).Count() == peers.Length
            ? peers
            : [];
    }

    /// <summary>Null if only the host knows its address.</summary>
    public static string? AddressOf(Agent server)
    {
        var address = server.AdvertisedAddress;
        return Core.Address.IsIP(address) && !Core.Address.IsAny(address)
            ? Core.Address.WithPort(address, server.Ports.Server)
            : null;
    }

    /// <summary>
    /// Null if the inventory doesn't contain id and address, or if the Raft protocol is older than 3 and has no ids.
    /// </summary>
    private static Peer? FromServers(Agent server)
    {
        if (server.NodeId is not { } id || AddressOf(server) is not { } address)
            return null;
        if (server.RaftProtocol < RaftProtocol.WithIds || server.DataDirectory is not { } directory)
            return null;
        return new Peer(
            server.Name,
            id,
            address,
            directory,
            Voters.MayVote(server),
            Autopilot.ZoneOf(server),
            ServiceManager.Stop(server)
        );
    }
}
