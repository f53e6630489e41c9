using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FileInSystemDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
            foreach (var written in WritableDirectory.UsedBy(agent))
            {
                var isSystemDirectory = StandardDirectories.OwnerOf(written.Path) == DirectoryOwner.Shared;
                if (!isSystemDirectory || StandardDirectories.IsOpen(written.Path))
                    continue;
                var directory = written.Path.Length == 0 ? "/" : written.Path;
                var namesFile = written.File.Length > 1;
                report(
                    agent.SpanOf(written.Source),
                    $"`{written.Key}` is {(namesFile ? "in " : "")}{directory}, "
                        + $"where the user `{agent.Install.User}` can't create files. Consul refuses to start.",
                    $"Use {written.WithDirectory(written.Path + "/consul")}. install.sh creates the directory."
                );
            }
    }
}
