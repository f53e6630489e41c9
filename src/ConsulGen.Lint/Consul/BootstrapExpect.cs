using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// The first election of a datacenter. Its servers wait until they have found <c>bootstrap_expect</c> servers. Read
/// replicas don't count, in either edition (<c>maybeBootstrap</c> of agent/consul/server_serf.go; tried with 1.8.4,
/// 1.10.11 and 1.21.4).
/// </summary>
public static class BootstrapExpect
{
    public const string Key = "bootstrap_expect";

    /// <summary>The right value for the datacenter.</summary>
    public static int ExpectedCount(Datacenter datacenter) => datacenter.Servers.Where(IsCounted).Sum(s => s.Size);

    /// <summary>Whether a server counts for the first election.</summary>
    public static bool IsCounted(Agent server) => !Voters.IsMarked(server.Config);

    /// <summary>The server's <c>bootstrap_expect</c>, or null if it isn't set.</summary>
    public static int? ValueOf(Agent server) => server.Config.Number(Key);

    /// <summary>
    /// Servers that compare their <c>bootstrap_expect</c> with others. A server without it, or with 0, accepts any
    /// number. A server with 1 elects itself (agent/consul/server_serf.go, all versions).
    /// </summary>
    public static IEnumerable<Agent> ServersWithValue(Datacenter datacenter) =>
        datacenter.Servers.Where(s => ValueOf(s) > 1);

    /// <summary>Whether the servers never elect a leader, because they expect different numbers.</summary>
    public static bool Differs(Datacenter datacenter) =>
        ServersWithValue(datacenter).Select(ValueOf).Distinct().Skip(1).Any();

    /// <summary>
    /// The key that makes a server elect itself, or null. For Consul, <c>bootstrap_expect: 1</c> is the same as
    /// <c>bootstrap</c>.
    /// </summary>
    public static string? SelfElectionKey(Agent server) =>
        ValueOf(server) switch
        {
            1 => Key,
            null or <= 0 when server.BootstrapsAlone => "bootstrap",
            _ => null,
        };
}
