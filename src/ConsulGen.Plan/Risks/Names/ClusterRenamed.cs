using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

internal sealed class ClusterRenamed : RiskRule
{
    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        if (change is { OldName: { } old, New.Datacenters: [var first, ..] } && old != change.New.Name)
            report(
                Severity.Error,
                first.Span,
                $"The inventory's name changes from {old} to {change.New.Name}. The hosts and the secrets belong to "
                    + $"{old}, so the deployment refuses this.",
                $"Set `name: {old}`.",
                change.New.Datacenters.Select(d => d.Name)
            );
    }
}
