using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupInterval : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.Agents.Where(a => a is { IsServer: true, Install.Systemd: false }))
            if (server.Backup is { } backup && CronTime.FromMinutes(backup.EveryMinutes) is null)
                report(
                    backup.SpanOf("every"),
                    $"Without systemd, cron runs the backups, and cron can't run a job every {backup.EveryMinutes} "
                        + $"minutes.",
                    "Use an interval that divides an hour or a day, such as 15m, 1h, 6h or 24h."
                );
    }
}
