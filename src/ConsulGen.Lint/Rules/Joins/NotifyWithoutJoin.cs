namespace ConsulGen.Lint;

internal sealed class NotifyWithoutJoin()
    : LintRule("notify-without-join", Severity.Warning, "An agent's start can time out before it joins the cluster")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => !a.Install.Supervisor))
        {
            if (
                agent.Systemd.At("Service", "Type") is not ScalarValue { Text: "notify" or "notify-reload" } type
                || IsServerOfItself(agent)
            )
                continue;
            report(
                type.Span.SpanOr(agent),
                $"With `Type: {type.Text}`, systemd stops the {agent.Role} after a timeout, "
                    + $"{(HasJoinList(agent) ? "if it can't join another agent" : "because it has no agent to join")}.",
                "Remove `Type` from `systemd.Service`. ConsulGen then sets `Type: exec`, which doesn't wait until the "
                    + "agent joins."
            );
        }
    }

    private static bool HasJoinList(Agent agent) =>
        DefinitionKeys.IsSet(agent.Config, "retry_join") || DefinitionKeys.IsSet(agent.Config, "start_join");

    /// <summary>Then it joins itself at once.</summary>
    private static bool IsServerOfItself(Agent agent) =>
        agent.IsServer
        && agent.RetryJoin is { } join
        && join.Items.Any(entry => SelfJoin.IsSelf(agent, entry));
}
