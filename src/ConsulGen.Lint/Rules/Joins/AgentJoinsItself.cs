namespace ConsulGen.Lint;

internal sealed class AgentJoinsItself()
    : LintRule("agent-joins-itself", Severity.Warning, "An agent's own address is in its join list")
{
    public override void Check(Topology topology, Report report)
    {
        Check("retry_join", "serf_lan", topology.Agents, report);
        // retry_join keeps trying, even after start_join succeeds.
        var withoutRetry = topology.Agents.Where(a => !DefinitionKeys.IsSet(a.Config, "retry_join"));
        Check("start_join", "serf_lan", withoutRetry, report);
        Check("retry_join_wan", "serf_wan", topology.Agents.Where(a => a.IsServer), report);
    }

    private static void Check(string key, string port, IEnumerable<Agent> agents, Report report)
    {
        // Hosts share their group's list.
        foreach (
            var list in agents
                .Where(a =>
                    a.Config[key] is ListValue { Span.Exists: true } list && ListsItselfAndOthers(a, list, port)
                )
                .GroupBy(a => ((ListValue)a.Config[key]!).Span)
        )
            ReportGroup(key, list.Key, [.. list], report);
    }

    /// <summary>
    /// Contains other agents too. <see cref="RetryJoinUnreachable"/> reports lists with only the agent itself.
    /// </summary>
    private static bool ListsItselfAndOthers(Agent agent, ListValue list, string port)
    {
        var own = list.Items.Count(i => SelfJoin.IsSelf(agent, i, port));
        return own > 0 && own < list.Items.Length;
    }

    private static void ReportGroup(string key, SourceSpan place, ImmutableArray<Agent> agents, Report report)
    {
        var contains = $"`{key}` on {HostList.Summarize(agents)} contains the host's own address.";
        if (key == "retry_join_wan")
            report(
                place,
                $"{contains} If the other datacenters are unreachable when this server starts, it joins only itself "
                    + $"and stops retrying.",
                "Remove `retry_join_wan`. ConsulGen then sets it to the servers in other datacenters."
            );
        else
            report(
                place,
                $"{contains} If the network isn't up yet at boot, the host joins only itself, stops retrying, and "
                    + $"stays outside the cluster.",
                agents[0].IsServer
                    ? $"Remove `{key}`. ConsulGen then gives each server the addresses of the other servers."
                    : "Remove the host's own address from the list."
            );
    }
}
