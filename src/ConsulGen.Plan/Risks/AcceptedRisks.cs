using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A risk that doesn't block the plan, with the reason that the inventory gives.</summary>
/// <param name="Until">The last day of the acceptance, such as <c>2027-01-31</c>. Null if it has no end.</param>
public sealed record AcceptedRisk(Risk Risk, string Reason, string? Until);

/// <summary>Applies the inventory's <c>risks</c>.</summary>
internal static class AcceptedRisks
{
    /// <param name="earlier">Those of the old inventory. Without an <c>until</c>, they cover nothing new.</param>
    /// <param name="today">Such as <c>2027-01-31</c>. Null if no acceptance expires.</param>
    public static (ImmutableArray<Risk> Remaining, ImmutableArray<AcceptedRisk> Accepted) Split(
        IEnumerable<Risk> risks,
        ImmutableArray<RiskAcceptance> acceptances,
        ImmutableArray<RiskAcceptance> earlier,
        string? today
    )
    {
        var remaining = new List<Risk>();
        var accepted = new List<AcceptedRisk>();
        foreach (var risk in risks.Order(Comparer<Risk>.Create(Risk.Compare)))
        {
            var matching = acceptances.Where(a => Covers(a, risk)).ToList();
            if (matching.Find(a => ExplainEnd(a, earlier, today) is null) is { } valid)
                accepted.Add(new AcceptedRisk(risk, valid.Reason, valid.Until));
            else if (matching is [var ended, ..])
                remaining.Add(risk with { Message = $"{risk.Message} {ExplainEnd(ended, earlier, today)}" });
            else
                remaining.Add(risk);
        }

        return ([.. remaining], [.. accepted]);
    }

    public static bool Covers(RiskAcceptance acceptance, Risk risk) =>
        acceptance.Accept == risk.Rule
        && (risk.Severity < Severity.Error || RiskCatalog.All[risk.Rule].CanBeAccepted)
        && (acceptance.Hosts.IsEmpty || risk.Hosts.All(acceptance.Hosts.ToHashSet().Contains));

    /// <summary>Why an acceptance no longer applies, or null if it does.</summary>
    private static string? ExplainEnd(RiskAcceptance acceptance, ImmutableArray<RiskAcceptance> earlier, string? today)
    {
        if (acceptance.Until is { } until)
        {
            // Dates in this form sort as text.
            var isExpired = today is not null && string.CompareOrdinal(until, today) < 0;
            return isExpired ? $"It was accepted until {until}." : null;
        }

        return earlier.Any(acceptance.IsSameAs)
            ? "Its entry in `risks` was for an earlier change. To accept this one too, give the entry a new reason."
            : null;
    }
}
