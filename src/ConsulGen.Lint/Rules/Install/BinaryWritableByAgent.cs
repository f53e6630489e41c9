using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BinaryWritableByAgent : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        var install = agent.Install;
        if (install.User == "root")
            return;
        var directory = FindWritableDirectory(agent, install.Binary);
        // install.sh gives the agent's user only the directories that belong to a program.
        if (directory is null || StandardDirectories.OwnerOf(directory) != DirectoryOwner.Program)
            return;
        report(
            agent.SpanOf(install.Source["binary"]),
            $"The user `{install.User}` can replace {install.Binary}, which root also runs. Anyone who takes "
                + $"over the agent can become root.",
            "Move the program to a directory that only root can change, and set its new path, such as "
                + "`consul.binary: /usr/local/bin/consul`.",
            fileHelp: "Move the program to a directory that only root can change, such as /usr/local/bin."
        );
    }

    /// <summary>The first directory that the agent writes to, and that contains the file.</summary>
    private static string? FindWritableDirectory(Agent agent, string file) =>
        WritableDirectory
            .UsedBy(agent)
            .Select(directory => directory.Path)
            .FirstOrDefault(path => path.Length > 0 && StandardDirectories.IsBelow(file, path));
}
