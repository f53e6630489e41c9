namespace ConsulGen.Core;

/// <summary>
/// <c>raft_protocol</c>. Before version 3, Raft identifies servers by address, since then by id. All known releases use
/// 3 by default (agent/consul/config.go, 1.1.0 to 1.21.4).
/// </summary>
public static class RaftProtocol
{
    /// <summary>The first version with ids, which autopilot needs.</summary>
    public const int WithIds = 3;

    /// <summary>Raft rejects messages that are older than the previous protocol (raft.go; run with 1.7.3).</summary>
    public static bool Rejects(int protocol, int sender) => sender < protocol - 1;

    public static int UsedBy(Agent server) =>
        server.Config.Number("raft_protocol") is > 0 and var number ? number : WithIds;
}

/// <summary>The storage of a server's Raft log: <c>wal</c> or <c>boltdb</c>.</summary>
public static class RaftStore
{
    /// <summary>Null if the configuration doesn't say.</summary>
    private static string? SettingOf(Agent server) =>
        server.Config.Map("raft_logstore").Text("backend") is ("wal" or "boltdb") and var backend ? backend : null;

    /// <summary>
    /// The storage after a change. A data directory keeps its storage unless the configuration sets another one.
    /// </summary>
    public static string AfterChange(Agent old, Agent next) =>
        SettingOf(next) ?? (SettingOf(old) is null || next.Version.Has(Feature.WalByDefault) ? UsedBy(old) : "boltdb");

    /// <summary>New data directories use a WAL since 1.20.0.</summary>
    public static string UsedBy(Agent server) =>
        SettingOf(server) ?? (server.Version.Has(Feature.WalByDefault) ? "wal" : "boltdb");
}
