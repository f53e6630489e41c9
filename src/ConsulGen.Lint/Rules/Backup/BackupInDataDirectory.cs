using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupInDataDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var server in topology.Agents.Where(a => a.IsServer))
        {
            if (server.Backup is not { } backup)
                continue;
            var directory =
                IsInDirectory(backup.Dir, server.DataDirectory) ? "data_dir"
                : IsInDirectory(backup.Dir, server.Install.ConfigDir) ? "config_dir"
                : null;
            if (directory is not null && reported.Add(backup.SpanOf("dir")))
                report(
                    backup.SpanOf("dir"),
                    directory == "data_dir"
                        ? "`backup.dir` is in `data_dir`. If you lose or delete the server's data, you also lose the "
                            + "snapshots."
                        : "`backup.dir` is in `config_dir`, where Consul reads its configuration.",
                    "Use a separate directory, such as /var/backups/consul."
                );
        }
    }

    private static bool IsInDirectory(string path, string? directory) =>
        directory is not null && (path == directory || path.StartsWith(directory + "/", StringComparison.Ordinal));
}
