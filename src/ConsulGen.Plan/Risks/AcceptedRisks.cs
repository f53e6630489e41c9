using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A risk that doesn't block the plan, with the reason that the inventory gives.</summary>
/// <param name="Until">The last day of the acceptance, such as <c>2027-01-31</c>. Null if it has no end.</param>
public sealed record AcceptedRisk(Risk Risk, string Reason, string? Until);

/// <summary>Applies the inventory's <c>risks</c>.</summary>
internal static class AcceptedRisks
{
    /// <param name="today">Such as <c>2027-01-31</c>. Null if no acceptance expires.</param>
    public static (ImmutableArray<Risk> Remaining, ImmutableArray<AcceptedRisk> Accepted) Split(
        IEnumerable<Risk> risks,
        ImmutableArray<RiskAcceptance> acceptances,
        string? today
    )
    {
        var remaining = new List<Risk>();
        var accepted = new List<AcceptedRisk>();
        foreach (var risk in risks.Order(Comparer<Risk>.Create(Risk.Compare)))
        {
            var matching = acceptances.Where(a => Covers(a, risk)).ToList();
            if (matching.Find(a => !IsExpired(a, today)) is { } valid)
                accepted.Add(new AcceptedRisk(risk, valid.Reason, valid.Until));
            else
                remaining.Add(
                    matching is [{ } expired, ..]
                        ? risk with { Message = $"{risk.Message} It was accepted until {expired.Until}." }
                        : risk
                );
        }

        return ([.. remaining], [.. accepted]);
    }

    private static bool Covers(RiskAcceptance acceptance, Risk risk) =>
        acceptance.Accept == risk.Rule
        && (risk.Severity < Severity.Error || RiskCatalog.All[risk.Rule].CanBeAccepted)
        && (acceptance.Hosts.IsEmpty || risk.Hosts.All(acceptance.Hosts.ToHashSet().Contains));

    // Dates in this form sort as text.
    private static bool IsExpired(RiskAcceptance acceptance, string? today) =>
        today is not null && acceptance.Until is { } until && string.CompareOrdinal(until, today) < 0;
}
