using ConsulGen.Core.Consul;

namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 5181 and 21875.</remarks>
internal sealed class RaftLogBloated : AuditCheck
{
    private const int MaxMegabytes = 500;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, gauges) in run.ReadEach(a => a.Gauges))
            if (gauges.FreeRaftLogBytes is null && !UsesWal(agent, gauges))
                run.Skip("The server doesn't report the metric `raft.boltdb.freePageBytes`.", agent);
            else if (gauges.FreeRaftLogBytes > MaxMegabytes * 1e6)
                run.Report(
                    $"`raft.db` has more than {MaxMegabytes} MB of free pages, which slow down each write.",
                    "Set `raft_logstore.boltdb.no_freelist_sync: true`, or move the servers to the WAL backend.",
                    "servers",
                    [agent.Name]
                );
    }

    /// <summary>
    /// Whether the server surely uses the WAL backend. The settings alone don't prove that, because a server with an
    /// older <c>raft.db</c> keeps using BoltDB. But a BoltDB server that reports any gauge, such as the number of KV
    /// keys, also reports freePageBytes.
    /// </summary>
    private static bool UsesWal(ObservedAgent agent, ServerGauges gauges)
    {
        if (gauges.Keys is null || agent.Settings.Value is not { } settings)
            return false;
        if (settings["raft_logstore.backend"] is { } backend)
            return backend == "wal";
        return ConsulVersion.Parse(settings.Version)?.Has(Feature.WalByDefault) is true;
    }
}
