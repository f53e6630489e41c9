using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Reports a path directly in a directory that many programs share, where the agent's user can't create files.
/// </summary>
internal sealed class FileInSystemDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
            foreach (var written in WritableDirectory.UsedBy(agent))
            {
                var isSystemDirectory = StandardDirectories.OwnerOf(written.Path) == DirectoryOwner.Shared;
                var isWorldWritable = StandardDirectories.IsWorldWritable(written.Path);
                if (!isSystemDirectory || isWorldWritable)
                    continue;
                // `Path` has no trailing slash, so it is empty for the root directory.
                var directory = written.Path.Length == 0 ? "/" : written.Path;
                var namesFile = written.File is not ("" or "/");
                report(
                    agent.SpanOf(written.Source),
                    $"`{written.Key}` is {(namesFile ? "in " : "")}{directory}, "
                        + $"where the user `{agent.Install.User}` can't create files. Consul refuses to start.",
                    $"Use {written.WithDirectory(written.Path + "/consul")}. install.sh creates the directory.",
                    fileHelp: $"Use {written.WithDirectory(written.Path + "/consul")}, and create that directory."
                );
            }
    }
}
