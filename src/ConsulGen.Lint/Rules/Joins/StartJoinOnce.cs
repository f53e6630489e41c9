namespace ConsulGen.Lint;

internal sealed class StartJoinOnce()
    : LintRule("start-join-once", Severity.Warning, "An agent exits if its first join fails")
{
    /// <remarks>github.com/hashicorp/consul issue 2867.</remarks>
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
        {
            // agent/retry_join.go; tried with 1.21.4.
            if (agent.Config.Number("retry_max_wan") > 0 && agent.IsServer && WanJoins.HasJoinList(agent))
                report(
                    agent.SpanOf(agent.Config["retry_max_wan"]),
                    $"With `retry_max_wan`, a server exits if the other datacenters are unreachable at its start. "
                        + $"Their outage can then stop {agent.Datacenter} too.",
                    "Remove `retry_max_wan`. By default, servers keep running and try again."
                );
            if (agent.Version.Has(Feature.StartJoinIsRetried))
                continue;
            foreach (
                var (key, better) in (ReadOnlySpan<(string, string)>)
                    [("start_join", "retry_join"), ("start_join_wan", "retry_join_wan")]
            )
                if (
                    agent.Config[key] is ListValue { Items.IsEmpty: false } list
                    && (agent.IsServer || key == "start_join")
                )
                    report(
                        agent.SpanOf(list),
                        $"Consul {agent.Version} tries `{key}` only once, and exits if no agent answers. After a power "
                            + $"failure, all agents start at the same time, so none gets an answer, and all exit.",
                        $"Use `{better}` instead."
                    );
        }
    }
}
