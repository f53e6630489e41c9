namespace ConsulGen.Plan;

/// <summary>
/// Two parts of a change can each have a safe order, but not together. The simulator runs the steps before they are
/// printed.
/// </summary>
internal sealed class NoSafeOrder()
    : RiskRule("no-safe-order", Severity.Error, "No order of steps keeps every agent connected")
{
    public override void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report)
    {
        if (PlanSimulator.FindDisconnections(change, stages) is not [var first, ..] disconnections)
            return;
        report(
            Severity.Error,
            change.Agents.First(a => a.Name == first.Host).Agent.Span,
            "No order of steps keeps every agent connected. "
                + first.Message
                + (
                    disconnections.Length > 1
                        ? " "
                            + Quantity.Format(
                                disconnections.Length - 1,
                                "similar problem follows.",
                                "similar problems follow."
                            )
                        : ""
                ),
            $"Deploy two changes: first everything except {first.Host}, then {first.Host}. Check each one with "
                + "`consulgen plan`.",
            disconnections.Select(f => f.Host)
        );
    }
}
