using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Checks directories that only root can read, as the system and certbot create them.</remarks>
internal sealed class FileUnreadableByAgent : LintRule
{
    private static readonly string[] Directories = ["/root", "/etc/letsencrypt/live", "/etc/ssl/private"];

    public override void Check(Topology topology, Report report)
    {
        var unreadable =
            from agent in topology.DistinctConfigs
            where agent.Install.User != "root" && agent.Systemd.At("Service", "SupplementaryGroups") is null
            from directory in Directories
            let files = AgentFiles.RequiredFiles(agent).Where(f => StandardDirectories.IsBelow(f.Path, directory))
            from file in files.Take(1)
            select (agent, directory, file.Key);
        foreach (var (agent, directory, key) in unreadable)
            report(
                agent.SpanOf(agent.Config.At(key.Split('.'))),
                $"Consul refuses to start, because the user `{agent.Install.User}` can't read `{key}` in {directory}.",
                $"Copy the files to {agent.Install.ConfigDir}/tls with read access for the group "
                    + $"`{agent.Install.Group}`. Copy them again after each renewal of the certificate."
            );
    }
}
