using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupWithoutServer : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Servers.Any(s => s.ActiveBackup is not null))
                continue;
            foreach (var agent in datacenter.Agents)
                if (agent.Backup is { } backup)
                    ReportInactive(agent, backup.Span, reportOnce);
        }
    }

    private static void ReportInactive(Agent agent, SourceSpan backup, Report report)
    {
        if (agent.IsServer)
            report(
                backup,
                $"{agent.Name} can't save snapshots, because its HTTP API is disabled.",
                "Enable a port or a Unix socket for HTTP.",
                condition: "no-api"
            );
        else
            report(
                backup,
                $"{agent.Datacenter} has no backups, because `backup` is set only on clients. Only servers save "
                    + $"snapshots.",
                "Set `backup` on the servers or on the datacenter.",
                condition: "only-clients"
            );
    }
}
