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
        return promoted.Zone is { } zone && Servers.Values.Any(s => s.IsVoter && s.Zone == zone)
            ? this
            : With(server, promoted with { IsVoter = true });
    }

    /// <summary>Removes the server. Another one in its zone gets its vote.</summary>
    public RaftCluster Leave(string server)
    {
        var rest = With(server, null);
        return
            Servers.TryGetValue(server, out var left)
            && left is { IsVoter: true, Zone: { } zone }
            && rest.Servers.FirstOrDefault(s => s.Value is { IsRunning: true } && s.Value.Zone == zone).Key is { } heir
            ? rest.Promote(heir)
            : rest;
    }

    /// <summary>Stops the server, which still counts for the quorum.</summary>
    public RaftCluster Stop(string server) => With(server, Servers[server] with { IsRunning = false });

    private RaftCluster With(string server, RaftServer? next)
    {
        var old = Servers.TryGetValue(server, out var known) ? known : default;
        var now = next ?? default;
        return new RaftCluster(
            next is { } state ? Servers.SetItem(server, state) : Servers.Remove(server),
            Voters + Count(now.IsVoter) - Count(old.IsVoter),
            RunningVoters
                + Count(now is { IsVoter: true, IsRunning: true })
                - Count(old is { IsVoter: true, IsRunning: true })
        );
    }

    private static int Count(bool counts) => counts ? 1 : 0;
}

/// <param name="Zone">The redundancy zone, in which one server votes. Null if it has none, and for a read
/// replica.</param>
internal readonly record struct RaftServer(bool IsVoter, bool IsRunning, string? Zone = null);
