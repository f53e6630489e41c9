using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UndeclaredService : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (InventoryScope.RestrictsRegistration(topology))
            return;
        foreach (var lookup in EmptyLookups.Find(topology).Where(l => l.Answer.Outcome == Outcome.UndeclaredService))
            report(
                lookup.Span,
                $"{lookup.Describe(topology).Capitalize()} finds only what programs register themselves, "
                    + $"because {lookup.Answer.Reason}.",
                EmptyLookups.SuggestService(lookup, topology)
            );
    }
}
