using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RootFileWritableByAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.User != "root"))
        {
            var directories = WritableDirectory
                .UsedBy(agent)
                .Select(w => w.Path)
                .Where(p => StandardDirectories.OwnerOf(p) == DirectoryOwner.Program)
                .ToList();
            foreach (var (what, path, place, harm) in Files(agent))
                if (directories.Find(f => StandardDirectories.IsBelow(path, f)) is { } directory)
                    report(
                        agent.SpanOf(place),
                        $"{what} is in {directory}, which the user `{agent.Install.User}` can change. Anyone who takes "
                            + $"over the agent {harm}.",
                        $"Use a path outside {directory}, in a directory that only root can change."
                    );
        }
    }

    private static IEnumerable<(string What, string Path, Value? Setting, string Harm)> Files(Agent agent)
    {
        const string Obeyed = "can become root";
        const string Written = "can overwrite any file on the machine";
        if (agent.Install.Systemd)
        {
            yield return ("The systemd unit", agent.Install.UnitDir, agent.Install.Source["unit_dir"], Obeyed);
            // systemd opens these files as root.
            foreach (var key in new[] { "StandardOutput", "StandardError" })
                if (
                    agent.Systemd.At("Service", key) is ScalarValue output
                    && output.Text.Split(':', 2) is ["file" or "append" or "truncate", var path]
                )
                    yield return ($"The unit's `{key}`", path, output, Written);
            yield break;
        }

        yield return ("supervisor's configuration", agent.SupervisorFile, agent.Supervisor["conf_dir"], Obeyed);
        // supervisord writes these files as root.
        foreach (var key in new[] { "stdout_logfile", "stderr_logfile" })
            if (agent.Supervisor[key] is ScalarValue log)
                yield return ($"supervisor's `{key}`", log.Text, log, Written);
    }
}
