using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupStaysInPool : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var pool in topology.Pools)
            if (pool.ActiveBackup is { After.IsEmpty: true } backup)
                report(
                    backup.Span.SpanOr(pool),
                    $"The backups of {pool.Datacenter} stay on its servers, and are lost when you replace them.",
                    "Copy each one away, such as with `backup: { after: [rclone, copy, \"${file}\", \"s3:consul\"] }`. "
                        + "If `backup.dir` is on a network file system, add `backup-stays-in-pool: \"your reason\"` to "
                        + "`lint.ignore`."
                );
    }
}
