using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupInDataDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        const string Help = "Use a separate directory, such as /var/backups/consul.";
        var reportOnce = OncePerPosition(report);
        foreach (var server in topology.Agents.Where(a => a.IsServer))
        {
            if (server.Backup is not { } backup)
                continue;
            if (IsInDirectory(backup.Dir, server.DataDirectory))
                reportOnce(
                    backup.SpanOf("dir"),
                    "`backup.dir` is in `data_dir`. If you lose or delete the server's data, you also lose the "
                        + "snapshots.",
                    Help,
                    condition: "data-dir"
                );
            else if (IsInDirectory(backup.Dir, server.Install.ConfigDir))
                reportOnce(
                    backup.SpanOf("dir"),
                    "`backup.dir` is in `config_dir`, where Consul reads its configuration.",
                    Help,
                    condition: "config-dir"
                );
        }
    }

    private static bool IsInDirectory(string path, string? directory) =>
        directory is not null && (path == directory || path.StartsWith(directory + "/", StringComparison.Ordinal));
}
