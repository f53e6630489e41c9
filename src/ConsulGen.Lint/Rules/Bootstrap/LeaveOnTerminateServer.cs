using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LeaveOnTerminateServer : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            foreach (var agent in datacenter.Servers.Where(server => !CloudJoin.IsReplaced(server)))
                if (agent.Stop is { Leaves: true } stop)
                    report(agent.SpanOf(stop.Value), Describe(datacenter, stop.Setting), Advise(agent, stop.Setting));
    }

    /// <summary>The only server stays the voter, but forgets its clients, which join only as they start.</summary>
    private static string Describe(Datacenter datacenter, string setting) =>
        datacenter.ServerCount == 1
            ? $"Your `{setting}` setting makes the only server leave the cluster each time it stops. Running clients "
                + "then lose their server, and don't join it again before they restart."
            : $"Your `{setting}` setting makes servers leave the cluster each time they stop. Each reboot then removes "
                + "a voter from Raft until the server joins again.";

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
