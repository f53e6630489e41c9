using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>Two parts of a change can each be safe, but not together in the deployment's order.</summary>
internal sealed class NoSafeOrder : RiskRule
{
    public override void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report)
    {
        if (PlanSimulator.FindDisconnections(change, stages) is [var (agent, message), ..] all)
            report(
                Severity.Error,
                agent.Span,
                $"One deployment can't keep every agent connected. {message}.",
                "Split the change, and deploy the parts one after another. Check each one with `consulgen plan`.",
                all.Select(d => d.Agent.Name)
            );
    }
}
