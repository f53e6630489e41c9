using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RootFileWritableByAgent : LintRule
{
    private const string BecomeRoot = "can become root";
    private const string OverwriteFiles = "can overwrite any file on the machine";

    /// <summary>A file that root reads commands from or writes to, and what an attacker gains by changing it.</summary>
    private sealed record RootFile(string Description, string Path, Value? Setting, string Harm);

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
        {
            var directories = WritableDirectory
                .UsedBy(agent)
                .Select(w => w.Path)
                .Where(p => StandardDirectories.OwnerOf(p) == DirectoryOwner.Program)
                .ToList();
            var files = agent.Install.Systemd ? FilesOfSystemd(agent) : FilesOfSupervisor(agent);
            foreach (var file in files)
            {
                if (directories.Find(d => StandardDirectories.IsBelow(file.Path, d)) is not { } directory)
                    continue;
                report(
                    agent.SpanOf(file.Setting),
                    $"{file.Description} is in {directory}, which the user `{agent.Install.User}` can change. Anyone "
                        + $"who takes over the agent {file.Harm}.",
                    $"Use a path outside {directory}, in a directory that only root can change."
                );
            }
        }
    }

    private static IEnumerable<RootFile> FilesOfSystemd(Agent agent)
    {
        yield return new("The systemd unit", agent.Install.UnitDir, agent.Install.Source["unit_dir"], BecomeRoot);
        foreach (var log in OutputLog.UsedBy(agent))
            yield return new($"The unit's `{log.Key}`", log.Path, log.Source, OverwriteFiles);
    }

    private static IEnumerable<RootFile> FilesOfSupervisor(Agent agent)
    {
        yield return new("supervisor's configuration", agent.SupervisorFile, agent.Supervisor["conf_dir"], BecomeRoot);
        foreach (var log in OutputLog.UsedBy(agent))
            yield return new($"supervisor's `{log.Key}`", log.Path, log.Source, OverwriteFiles);
    }
}
