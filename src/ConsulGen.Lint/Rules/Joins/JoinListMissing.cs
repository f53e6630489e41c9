namespace ConsulGen.Lint;

/// <remarks>Without <c>rejoin_after_leave</c>, an agent that left forgets the members: serf/snapshot.go.</remarks>
internal sealed class JoinListMissing()
    : LintRule("join-list-missing", Severity.Info, "Agents don't join the cluster on their own")
{
    private const string Help = "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers.";

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            if (datacenter.Servers is [var first, _, ..] && datacenter.Servers.All(HasRemovedList))
                report(
                    SpanOf(first),
                    $"No server in {datacenter.Name} has `retry_join`. New servers don't find each other, and elect "
                        + $"no leader until you run `consul join`.",
                    Help
                );
        // retry-join-unreachable reports datacenters in which all lists are empty.
        var allEmpty = topology.Datacenters.Where(d => d.Agents.All(HasEmptyList)).Select(d => d.Name).ToHashSet();
        foreach (
            var client in topology.DistinctConfigs.Where(a =>
                !a.IsServer && (HasRemovedList(a) || (HasEmptyList(a) && !allEmpty.Contains(a.Datacenter)))
            )
        )
            report(
                SpanOf(client),
                "Clients have no `retry_join`. They answer \"No known Consul servers\" until you run `consul join`"
                    + (client.Stop.Leaves && client.Config.Flag("rejoin_after_leave") is not true
                        ? ", also after each restart."
                        : "."),
                Help
            );
    }

    private static bool HasEmptyList(Agent agent) => HasKnownCommand(agent) && LanJoins.HasOnlyEmptyList(agent);

    private static bool HasRemovedList(Agent agent) =>
        HasKnownCommand(agent)
        && agent.DeclaredConfig["retry_join"] is ScalarValue { Kind: ScalarKind.Null }
        && !LanJoins.HasJoinList(agent);

    /// <summary>False if the agent may start with <c>-join</c> or <c>-retry-join</c>.</summary>
    private static bool HasKnownCommand(Agent agent) =>
        agent.IsManaged
        && !HasJoinFlag(
            agent.Install.Supervisor ? agent.Supervisor["command"] : agent.Systemd.At("Service", "ExecStart")
        );

    private static bool HasJoinFlag(Value? command) =>
        command is ListValue list
            ? list.Items.Any(HasJoinFlag)
            : command is ScalarValue text && text.Text.Contains("-join", StringComparison.Ordinal);

    private static SourceSpan SpanOf(Agent agent) => agent.SpanOf(agent.DeclaredConfig["retry_join"]);
}
