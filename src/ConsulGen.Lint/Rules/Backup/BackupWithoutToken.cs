using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupWithoutToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var server in topology.Agents.Where(a => a.Acl.IsOn))
            if (
                server.ActiveBackup is { } backup
                && backup.Source["token_file"] is null
                && topology.RequiredSecrets.ClusterOf(server).Acl is null
                && reported.Add(backup.Span)
            )
                report(
                    backup.Span,
                    $"Backups on {server.Name} fail, because they have no management token. ConsulGen creates one only "
                        + $"if all agents run Consul {Feature.ChosenTokenSecrets.Since.General} or later.",
                    "Set `backup.token_file` to a file on the host that contains the token, such as "
                        + "/etc/consul.d/backup.token."
                );
    }
}
