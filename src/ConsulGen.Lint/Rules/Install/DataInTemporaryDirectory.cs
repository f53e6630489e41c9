using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DataInTemporaryDirectory : LintRule
{
    /// <summary>Directories in memory, or that systemd cleans: /tmp after 10 days, /var/tmp after 30.</summary>
    private static readonly ImmutableArray<string> Directories = ["/dev/shm", "/run", "/tmp", "/var/run", "/var/tmp"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.Datacenters.SelectMany(d => d.Servers))
            if (StartCommand(server) is { } command && command.Text.Split(' ').Any(w => w is "-dev" or "--dev"))
                report(
                    server.SpanOf(command),
                    "Servers lose the cluster's data at each restart, because `-dev` keeps it only in memory.",
                    "Remove this line. ConsulGen's own command keeps the data in `data_dir`.",
                    fileHelp: "Remove `-dev`, and set `data_dir`.",
                    condition: "dev-mode"
                );
        foreach (var server in topology.Agents.Where(a => a.IsServer))
        {
            if (server.Config["data_dir"] is not ScalarValue { Kind: ScalarKind.String } path)
                continue;
            var directory = Directories.FirstOrDefault(temporary => StandardDirectories.IsBelow(path.Text, temporary));
            if (directory is not null)
                report(
                    server.SpanOf(path),
                    $"`data_dir` is in {directory}, which a reboot or a cleanup can clear. Servers would lose the "
                        + $"cluster's data.",
                    "Use a directory on disk, such as /opt/consul.",
                    condition: "data-dir"
                );
        }
    }

    private static ScalarValue? StartCommand(Agent agent) =>
        (agent.Install.Supervisor ? agent.Supervisor["command"] : agent.Systemd.At("Service", "ExecStart"))
        as ScalarValue;
}
