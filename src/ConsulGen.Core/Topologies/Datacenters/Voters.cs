using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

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
        var voters = ImmutableArray.CreateBuilder<Agent>();
        var zones = new HashSet<string>();
        foreach (var server in servers.Where(MayVote))
        {
            if (Autopilot.ZoneOf(server) is not { } zone)
                voters.Add(server);
            else if (zones.Add(zone))
                voters.Add(server);
        }

        return voters.ToImmutable();
    }

    /// <summary>The servers of a datacenter that can be voters at the same time.</summary>
    public static ImmutableArray<Agent> Select(Datacenter datacenter) => Select(datacenter.Servers);

    /// <summary>Whether the server is no read replica.</summary>
    public static bool MayVote(Agent server) =>
        server.IsServer && !(server.Version.IsEnterprise && IsMarked(server.Config));

    /// <summary>Whether the server votes if it is healthy, whatever the others do.</summary>
    public static bool AlwaysVotes(Agent server) => MayVote(server) && Autopilot.ZoneOf(server) is null;

    /// <summary>
    /// The state that these servers reach in <c>consul operator raft list-peers</c>, such as "voters".
    /// </summary>
    public static string WordFor(IReadOnlyCollection<Agent> servers)
    {
        if (servers.All(AlwaysVotes))
            return "a voter";
        if (servers.Any(MayVote))
            return "a voter, or a peer if it has no vote";
        return "a peer";
    }

    public static Quorum QuorumOf(Datacenter? datacenter) =>
        new(datacenter is null ? 0 : Select(datacenter).Sum(s => s.Size));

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
