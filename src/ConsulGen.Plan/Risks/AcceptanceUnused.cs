using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>It depends on all other risks, so <see cref="Planner"/> calls it last.</summary>
internal sealed class AcceptanceUnused : RiskRule
{
    /// <param name="found">All risks of the change, also the accepted ones.</param>
    public IEnumerable<Risk> Find(TopologyChange change, ImmutableArray<Risk> found) =>
        from acceptance in change.New.AcceptedRisks
        where !change.Old.AcceptedRisks.Any(acceptance.IsSameAs)
        where !found.Any(risk => AcceptedRisks.Covers(acceptance, risk))
        select new Risk(
            Name,
            Severity.Warning,
            acceptance.Span,
            $"This entry accepts `{acceptance.Accept}`, but matches no risk of this change.",
            "Remove the entry. Accept a risk in the change that has it, so that reviewers see both.",
            [.. change.Datacenters.Select(datacenter => datacenter.Name)]
        );
}
