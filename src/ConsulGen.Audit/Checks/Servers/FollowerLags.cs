namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 9609.</remarks>
internal sealed class FollowerLags : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var servers = run.Read(datacenter.Autopilot)?.Servers ?? [];
        run.Report(
            "Servers are alive, but too far behind the leader. Their stale reads are outdated.",
            "Check their disks and network. If they install one snapshot after another, raise `raft_trailing_logs`.",
            "servers",
            servers
                .Where(s => s is { SerfStatus: "alive", Healthy: false })
                .Select(s => s.Name)
                .Order(StringComparer.Ordinal)
        );
        run.Report(
            "Servers store no new writes, although autopilot calls them healthy. They add no failure tolerance.",
            "Check whether their disks are full, frozen or read-only. Until then, restart no other server.",
            "servers",
            (run.Read(datacenter.StalledServers) ?? []).Order(StringComparer.Ordinal)
        );
    }
}
