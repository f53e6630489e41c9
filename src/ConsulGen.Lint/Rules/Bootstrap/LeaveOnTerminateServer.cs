using ConsulGen.Core.Topologies;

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
                    Advise(agent, stop.Setting)
                );
    }

    private static string Advise(Agent server, string setting)
    {
        var what = setting == "ExecStop" ? "`consul leave` from `ExecStop`" : $"`{setting}`";
        return server.Pool is null
            ? $"Remove {what}. Run `consul leave` only on servers that you remove. If a cloud replaces them, first "
                + "give it a termination hook that does so."
            : $"First let your cloud's termination hook run `consul-retire`, and then remove {what}. Without such a "
                + "hook, keep it, or a rollout can lose the quorum.";
    }
}
