namespace ConsulGen.Lint;

internal sealed class LeaveOnTerminateServer : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.IsServer && !CloudJoin.IsReplaced(a)))
            if (agent.Stop is { Leaves: true } stop)
                report(
                    agent.SpanOf(stop.Value),
                    $"Your `{stop.Setting}` setting makes servers leave the cluster each time they stop. Each reboot "
                        + $"then removes a voter from Raft until the server joins again.",
                    stop.Setting == "ExecStop"
                        ? "Remove `consul leave` from `ExecStop`. Run it only on servers that you remove."
                        : $"Remove `{stop.Setting}`. By default, only clients leave."
                );
    }
}
