using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The storage of a server's Raft log: <c>wal</c> or <c>boltdb</c>.</summary>
public static class RaftStore
{
    /// <summary>The configured backend, or null if the configuration doesn't say.</summary>
    private static string? SettingOf(Agent server)
    {
        var backend = server.Config.Map("raft_logstore").Text("backend");
        return backend is "wal" or "boltdb" ? backend : null;
    }

    /// <summary>
    /// The storage after a change. A data directory keeps its storage unless the configuration sets another one.
    /// </summary>
    public static string AfterChange(Agent old, Agent next) =>
        SettingOf(next) ?? (SettingOf(old) is null || next.Version.Has(Feature.WalByDefault) ? UsedBy(old) : "boltdb");

    /// <summary>
    /// The configured storage, or else the default for a new data directory, which is a WAL since 1.20.0.
    /// </summary>
    public static string UsedBy(Agent server) =>
        SettingOf(server) ?? (server.Version.Has(Feature.WalByDefault) ? "wal" : "boltdb");
}
