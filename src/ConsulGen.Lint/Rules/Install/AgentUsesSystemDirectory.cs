using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AgentUsesSystemDirectory : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
        {
            foreach (var written in WritableDirectory.UsedBy(agent))
                if (KindOf(agent, written) is { } kind)
                    report(
                        agent.SpanOf(written.Source),
                        $"`{written.Key}` is {(NamesFile(written) ? "in " : "")}the {kind} {written.Path}. The "
                            + $"generated install.sh doesn't give the user `{agent.Install.User}` access to this "
                            + $"directory, so Consul refuses to start.",
                        $"Use a path that only Consul uses, such as {written.WithDirectory(Suggested(written))}.",
                        condition: "written-directory"
                    );
            var directory = agent.Install.ConfigDir;
            if (StandardDirectories.OwnerOf(directory) == DirectoryOwner.System)
                report(
                    agent.SpanOf(agent.Install.Source["config_dir"]),
                    $"`config_dir` is the system directory {directory}. The generated install.sh restricts the "
                        + $"permissions of this directory, so other programs can lose access to it.",
                    "Use a separate directory, such as /etc/consul.d.",
                    condition: "config-dir"
                );
        }
    }

    /// <summary>
    /// Names the kind of a system directory. Null if the agent can own the directory, or if it is only the parent of
    /// programs' directories.
    /// </summary>
    private static string? KindOf(Agent agent, WritableDirectory written) =>
        StandardDirectories.OwnerOf(written.Path) switch
        {
            DirectoryOwner.System => "system directory",
            DirectoryOwner.Program
                when StandardDirectories.IsConfiguration(written.Path)
                    && !StandardDirectories.IsBelow(written.Path, agent.Install.ConfigDir.TrimEnd('/')) =>
                "configuration directory",
            _ => null,
        };

    /// <summary>Whether the setting names a file. For a directory, <c>File</c> is empty or only a slash.</summary>
    private static bool NamesFile(WritableDirectory written) => written.File is not ("" or "/");

    private static string Suggested(WritableDirectory written) =>
        written.Key switch
        {
            "data_dir" => "/opt/consul",
            "log_file" => "/var/log/consul",
            _ => "/run/consul",
        };
}
