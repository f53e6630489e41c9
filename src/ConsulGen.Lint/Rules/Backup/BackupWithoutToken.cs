using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackupWithoutToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        foreach (var server in topology.Agents.Where(a => a.Acl.IsOn))
        {
            if (server.ActiveBackup is not { } backup || backup.Source["token_file"] is not null)
                continue;
            var tokenIsGenerated = topology.RequiredSecrets.ClusterOf(server).Acl is not null;
            if (tokenIsGenerated)
                continue;
            reportOnce(
                backup.Span,
                $"Backups on {server.Name} fail, because they have no management token. ConsulGen creates one only "
                    + $"if all agents run Consul {Feature.ChosenTokenSecrets.Since.General} or later.",
                "Set `backup.token_file` to a file on the host that contains the token, such as "
                    + "/etc/consul.d/backup.token."
            );
        }
    }
}
