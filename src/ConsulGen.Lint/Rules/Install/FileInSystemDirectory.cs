using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FileInSystemDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
            foreach (var written in WritableDirectory.UsedBy(agent))
                if (
                    StandardDirectories.OwnerOf(written.Path) == DirectoryOwner.Shared
                    && !StandardDirectories.IsOpen(written.Path)
                )
                    report(
                        agent.SpanOf(written.Source),
                        $"`{written.Key}` is {(written.File.Length > 1 ? "in " : "")}"
                            + $"{(written.Path.Length == 0 ? "/" : written.Path)}, "
                            + $"where the user `{agent.Install.User}` can't create files. Consul refuses to start.",
                        $"Use {written.WithDirectory(written.Path + "/consul")}. install.sh creates the directory."
                    );
    }
}
