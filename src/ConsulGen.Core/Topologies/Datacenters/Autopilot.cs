using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// How the leader adds and removes servers by itself. Source: Consul's documentation "Autopilot" and "Redundancy
/// zones".
/// </summary>
public static class Autopilot
{
    /// <summary>
    /// The key of <c>node_meta</c> that contains the redundancy zone. In Enterprise, one server of each zone votes and
    /// the others replace it. Null if zones aren't used.
    /// </summary>
    public static string? ZoneTagOf(Agent server) =>
        server.Version.IsEnterprise && Settings(server).Text("redundancy_zone_tag") is { Length: > 0 } tag ? tag : null;

    /// <summary>The server's redundancy zone. Null if it has none.</summary>
    public static string? ZoneOf(Agent server) => ZoneOf(server, ZoneTagOf(server));

    /// <param name="tag">The key that the datacenter uses. It is stored in Raft since the first start, so the server's
    /// file can differ.</param>
    public static string? ZoneOf(Agent server, string? tag) =>
        tag is null ? null : server.Config.Map("node_meta").Text(tag);

    /// <summary>
    /// The number of voters below which the leader removes no failed server. Null if it isn't set (since 1.6.2), or if
    /// the leader removes none.
    /// </summary>
    public static int? MinQuorumOf(Agent server) =>
        Settings(server).Flag("cleanup_dead_servers") is false ? null : Settings(server).PositiveNumber("min_quorum");

    /// <summary>
    /// Whether the server's setting keeps a majority, and still allows the leader to remove a failed server after it
    /// was replaced (<c>pruneDeadServers</c> of raft-autopilot).
    /// </summary>
    public static bool IsSuitable(Agent server, Quorum quorum) =>
        MinQuorumOf(server) is not { } least || (least >= quorum.Size && least <= quorum.Voters);

    public static Value? MinQuorumSetting(Agent server) => Settings(server)["min_quorum"];

    private static MapValue Settings(Agent server) => server.Config.Map("autopilot");
}
