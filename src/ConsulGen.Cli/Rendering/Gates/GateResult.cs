using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The result of <c>check</c>, from which all its formats are written.</summary>
/// <param name="inventories">At least one.</param>
internal sealed class GateResult(IEnumerable<InventoryResult> inventories)
{
    /// <summary>The worst verdict comes first.</summary>
    public ImmutableArray<InventoryResult> Inventories { get; } = [.. inventories.OrderByDescending(i => i.Verdict)];

    /// <inheritdoc cref="InventoryResult.Verdict"/>
    public Verdict? Verdict => Inventories[0].Verdict;

    /// <summary>The verdict, with its cause for one inventory, and with a count for several.</summary>
    public string Heading
    {
        get
        {
            if (Inventories is [var only])
                return only.Heading;
            var word = Inventories[0].Word;
            var count = Inventories.Count(inventory => inventory.Word == word);
            return $"{word}: {count} of {Inventories.Length} inventories.";
        }
    }

    /// <summary>Each inventory with all that the gate has found, for the formats of <c>lint</c>.</summary>
    public List<Compilation> Findings =>
        field ??= FindingReport.RemoveRepeated(Inventories.Select(GateFindings.Collect));
}

/// <summary>What <c>check</c> has found for one inventory.</summary>
/// <param name="Path">The inventory, or the bundle of a cluster that has left the gate.</param>
/// <param name="Inventory">Null if it is gone.</param>
internal sealed record InventoryResult(string Path, Compilation? Inventory)
{
    /// <summary>Null without a base, or if one of the two versions can't be read.</summary>
    public ChangePlan? Plan { get; init; }

    public GateProblem? Problem { get; init; }

    public bool IsUnreadable => Inventory is { Topology: null } || Problem?.Rule == GateRule.BaseUnreadable;

    /// <summary>The findings of <c>lint</c> if there is no plan. A plan selects those that count by itself.</summary>
    public ImmutableArray<Finding> CountedFindings => Plan is null ? Inventory?.Findings ?? [] : [];

    /// <summary>The plan, without the steps of a deployment if a problem must be fixed first.</summary>
    public ChangePlan? ShownPlan =>
        Plan is null || Problem is null ? Plan : Plan with { Stages = [], Deployment = null, Approval = null };

    /// <summary>Null stands for "No plan": nothing is wrong, but no change was judged.</summary>
    public Verdict? Verdict
    {
        get
        {
            if (Problem is not null || IsUnreadable || Count(Severity.Error) > 0)
                return ConsulGen.Plan.Verdict.Blocked;
            return Count(Severity.Warning) > 0 ? ConsulGen.Plan.Verdict.Warning : Plan?.Verdict;
        }
    }

    /// <summary>Whether a reviewer must read more than the heading.</summary>
    public bool HasDetails =>
        Verdict > ConsulGen.Plan.Verdict.NoChange
        || !CountedFindings.IsEmpty
        || (Plan is not null && PlanText.Findings(Plan).Any());

    /// <summary>The words with which the heading starts, such as "Not checked".</summary>
    public string Word =>
        Verdict switch
        {
            null => "No plan",
            ConsulGen.Plan.Verdict.ManualTasks => "Safe",
            { } verdict => PlanText.Describe(verdict).Replace('-', ' ').Capitalize(),
        };

    /// <summary>The verdict and its worst cause.</summary>
    public string Heading
    {
        get
        {
            if (Plan is not null && Plan.Verdict == Verdict)
                return PlanText.Sentence(Plan);
            if (Problem is not null)
                return Problem.Heading;
            if (Count(Severity.Error) > 0)
                return $"{Word}: the inventory has {Quantity.Format(Count(Severity.Error), "error")}.";
            if (Count(Severity.Warning) == 0)
                return $"{Word}: there is no `--base` to compare with. The other checks have passed.";
            var warnings = Quantity.Format(Count(Severity.Warning), "warning");
            return $"{Word}: the inventory has {warnings}. No plan was made, because there is no `--base`.";
        }
    }

    /// <summary>The findings of <c>lint</c> that the plan leaves out, such as warnings that aren't new.</summary>
    public List<Finding> ListUncountedFindings()
    {
        if (Plan is null || Inventory is null)
            return [];
        var shown = Plan.Errors.Concat(Plan.NewWarnings).ToLookup(finding => finding.Span, finding => finding.Rule);
        // A risk that names its users says more than the finding at the same position.
        var explained = Plan.Risks.Where(risk => !risk.Users.IsEmpty).Select(risk => risk.Span).ToHashSet();
        return [.. Inventory.Findings.Where(f => !shown[f.Span].Contains(f.Rule) && !explained.Contains(f.Span))];
    }

    private int Count(Severity severity) => CountedFindings.Count(finding => finding.Severity == severity);
}
