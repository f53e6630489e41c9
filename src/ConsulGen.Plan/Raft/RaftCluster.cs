using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A model of a datacenter's Raft cluster. The quorum depends on all voters, whether they run or not. A new server gets
/// a vote when it was stable for a while (autopilot's <c>server_stabilization_time</c>, by default 10 s). Immutable.
/// </summary>
internal sealed class RaftCluster
{
    public static readonly RaftCluster Empty = new(
        ImmutableSortedDictionary.Create<string, RaftServer>(StringComparer.Ordinal),
        0,
        0
    );

    private RaftCluster(ImmutableSortedDictionary<string, RaftServer> servers, int voters, int runningVoters)
    {
        Servers = servers;
        Voters = voters;
        RunningVoters = runningVoters;
    }

    /// <summary>By our own ids, which stay the same if a server is renamed.</summary>
    public ImmutableSortedDictionary<string, RaftServer> Servers { get; }

    public int Voters { get; }

    public int RunningVoters { get; }

    /// <summary>The number of voters that must run for writes and elections.</summary>
    public int Quorum => new Quorum(Voters).Size;

    /// <summary>Whether enough voters run. False without voters.</summary>
    public bool HasQuorum => Voters > 0 && RunningVoters >= Quorum;

    /// <summary>A cluster in which these servers run.</summary>
    public static RaftCluster WithVoters(IEnumerable<Agent> servers, Func<Agent, string> name)
    {
        var cluster = Empty;
        foreach (var server in servers)
        {
            var mayVote = Core.Topologies.Voters.MayVote(server);
            cluster = cluster.With(
                name(server),
                new RaftServer(IsVoter: false, IsRunning: true, mayVote ? Autopilot.ZoneOf(server) : null)
            );
            if (mayVote)
                cluster = cluster.Promote(name(server));
        }

        return cluster;
    }

    /// <summary>Adds a server without a vote. The first server of a cluster votes for itself.</summary>
    public RaftCluster Join(string server, string? zone = null) =>
        With(server, new RaftServer(IsVoter: Servers.IsEmpty, IsRunning: true, zone));

    /// <summary>Gives the server a vote, unless another one in its zone has it.</summary>
    public RaftCluster Promote(string server)
    {
        var promoted = Servers[server];
        var zoneHasVoter = promoted.Zone is { } zone && Servers.Values.Any(s => s.IsVoter && s.Zone == zone);
        return zoneHasVoter ? this : With(server, promoted with { IsVoter = true });
    }

    /// <summary>Removes the server. Another one in its zone gets its vote.</summary>
    public RaftCluster Leave(string server)
    {
        var rest = With(server, null);
        if (Servers.GetValueOrDefault(server) is not { IsVoter: true, Zone: { } zone })
            return rest;
        string? heir = rest.Servers.FirstOrDefault(other => other.Value.IsRunning && other.Value.Zone == zone).Key;
        return heir is null ? rest : rest.Promote(heir);
    }

    /// <summary>Stops the server, which still counts for the quorum.</summary>
    public RaftCluster Stop(string server) => With(server, Servers[server] with { IsRunning = false });

    /// <param name="next">Null to remove the server.</param>
    private RaftCluster With(string server, RaftServer? next)
    {
        // A missing server is the default value, which neither votes nor runs.
        var old = Servers.GetValueOrDefault(server);
        var now = next ?? default;
        return new RaftCluster(
            next is { } state ? Servers.SetItem(server, state) : Servers.Remove(server),
            Voters + Count(now.IsVoter) - Count(old.IsVoter),
            RunningVoters + Count(now.IsVoter && now.IsRunning) - Count(old.IsVoter && old.IsRunning)
        );
    }

    private static int Count(bool counts) => counts ? 1 : 0;
}

/// <param name="Zone">The redundancy zone, in which one server votes. Null if it has none, and for a read
/// replica.</param>
internal readonly record struct RaftServer(bool IsVoter, bool IsRunning, string? Zone = null);
