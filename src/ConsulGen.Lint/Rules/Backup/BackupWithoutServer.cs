using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupWithoutServer : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Servers.Any(s => s.ActiveBackup is not null))
                continue;
            foreach (var agent in datacenter.Agents)
                if (agent.Backup is { } backup && reported.Add(backup.Span))
                    report(
                        backup.Span,
                        agent.IsServer
                            ? $"{agent.Name} can't save snapshots, because its HTTP API is disabled."
                            : $"{datacenter.Name} has no backups, because `backup` is set only on clients. Only "
                                + $"servers save snapshots.",
                        agent.IsServer
                            ? "Enable a port or a Unix socket for HTTP."
                            : "Set `backup` on the servers or on the datacenter."
                    );
        }
    }
}
