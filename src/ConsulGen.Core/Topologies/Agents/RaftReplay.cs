using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// A server that starts can skip entries of its Raft log. To assign a virtual IP, it needs its bind address. Until its
/// start is complete, it asks the API at <c>CONSUL_HTTP_ADDR</c> for that, which isn't up yet. The entry then fails,
/// and counts as applied (agent/netutil/network.go of 1.22.7; run with 1.22.7).
/// </summary>
public static class RaftReplay
{
    /// <summary>The socket unit that protects a server has the name of the agent's unit with this suffix.</summary>
    public const string UnitSuffix = "-bind-address";

    /// <summary>The templates of the socket's files, which need each other.</summary>
    internal static readonly ImmutableArray<string> Templates =
        ["bind-address-drop-in.conf", "bind-address.service", "bind-address.socket"];

    /// <summary>Whether the server's release has the bug.</summary>
    public static bool IsAffected(Agent agent) =>
        agent.IsServer && agent.Version.Has(Feature.VirtualIpsFollowBindAddress);

    /// <summary>
    /// Whether a socket unit can answer the server's request for the bind address. That needs <c>CONSUL_HTTP_ADDR</c>,
    /// which would mislead the commands of script checks and watches.
    /// </summary>
    public static bool CanUseSocket(Agent agent) =>
        IsAffected(agent)
        && agent is { IsManaged: true, Install.Systemd: true }
        && agent.Keeps(Templates)
        && !AgentScript.RunsAny(agent);

    public static bool CanSkipEntries(Agent agent) => IsAffected(agent) && !CanUseSocket(agent);

    /// <summary>Whether the agent binds to an IPv6 address, or to <c>::</c>.</summary>
    public static bool BindsToIPv6(Agent agent)
    {
        var bind = agent.Config.Text("bind_addr")?.Trim('[', ']') ?? "";
        return Address.IsIPv6(Address.IsIP(bind) ? bind : agent.Address);
    }
}
