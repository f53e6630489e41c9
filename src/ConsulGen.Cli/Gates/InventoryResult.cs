using ConsulGen.Core.Text;
using static ConsulGen.Plan.Verdict;

namespace ConsulGen.Cli;

/// <summary>What <c>check</c> has found for one inventory.</summary>
/// <param name="Path">The inventory, or the bundle of a cluster that has left the gate.</param>
/// <param name="Inventory">Null if it is gone.</param>
internal sealed record InventoryResult(string Path, Compilation? Inventory)
{
    /// <summary>Null without a base, or if one of the two versions can't be read.</summary>
    public ChangePlan? Plan { get; init; }

    public GateProblem? Problem { get; init; }

    public bool IsUnreadable => Inventory is UnreadableInput || Problem?.Rule == GateRule.BaseUnreadable;

    /// <summary>The findings of <c>lint</c> if there is no plan. A plan selects those that count by itself.</summary>
    public ImmutableArray<Finding> CountedFindings => Plan is null ? Inventory?.Findings ?? [] : [];

    /// <summary>The plan, without the steps of a deployment if a problem must be fixed first.</summary>
    public ChangePlan? ShownPlan =>
        Plan is null || Problem is null ? Plan : Plan with { Stages = [], Deployment = null, Approval = null };

    /// <summary>Null if nothing is wrong, but no change was judged, because there is no base.</summary>
    public Verdict? Verdict => Decide()?.Verdict;

    /// <summary>Whether a reviewer must read more than the heading.</summary>
    public bool HasDetails =>
        Verdict > NoChange || !CountedFindings.IsEmpty || (Plan is not null && PlanText.Findings(Plan).Any());

    /// <summary>The words with which the heading starts, such as "Not checked".</summary>
    public string Label => Decide()?.Label ?? "OK";

    /// <summary>The verdict and its worst cause.</summary>
    public string Heading
    {
        get
        {
            if (Decide() is not { } decision)
                return $"{Label}, but no plan was made.";
            return decision == Plan?.Decision ? PlanText.Sentence(Plan) : decision.Heading;
        }
    }

    /// <summary>The findings of <c>lint</c> that the plan leaves out, such as warnings that aren't new.</summary>
    /// <remarks>Infos that the base had too aren't listed.</remarks>
    public List<Finding> ListUncountedFindings()
    {
        if (Plan is null || Inventory is null)
            return [];
        var shown = Plan.Errors.Concat(Plan.NewWarnings).ToLookup(finding => finding.Span, finding => finding.Rule);
        // A risk that names its users says more than the finding at the same position.
        var explained = Plan.Risks.Where(risk => !risk.Users.IsEmpty).Select(risk => risk.Span).ToHashSet();
        var findings = Inventory.Findings.Where(f => f.Severity > Severity.Info).Concat(Plan.NewInfos);
        return [.. findings.Where(f => !shown[f.Span].Contains(f.Rule) && !explained.Contains(f.Span))];
    }

    /// <summary>Tries the possible causes, from the worst to the mildest.</summary>
    private Decision? Decide()
    {
        if (Plan is { Verdict: Blocked })
            return Plan.Decision;
        var worst = CountedFindings.MaxBy(finding => finding.Severity);
        if (worst is { Severity: Severity.Error })
            return Decision.FromMessage(Blocked, worst.Message);
        if (Problem is not null)
            return Problem.Decision;
        if (worst is { Severity: Severity.Warning })
            return Decision.FromMessage(Warning, worst.Message);
        return Plan?.Decision;
    }
}
