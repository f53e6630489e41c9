using ConsulGen.Core.Text;
using static ConsulGen.Plan.Verdict;

namespace ConsulGen.Cli;

/// <summary>The result of <c>check</c>, from which all its formats are written.</summary>
/// <param name="inventories">At least one.</param>
internal sealed class GateResult(IEnumerable<InventoryResult> inventories, bool comparesBundles)
{
    /// <summary>Follows the heading if the run <see cref="PassesWithoutPlan"/>.</summary>
    public const string HowToPlan = "To see what a change does, add `--base main`.";

    /// <summary>The worst verdict comes first.</summary>
    public ImmutableArray<InventoryResult> Inventories { get; } = [.. inventories.OrderByDescending(i => i.Verdict)];

    /// <inheritdoc cref="InventoryResult.Verdict"/>
    public Verdict? Verdict => Inventories[0].Verdict;

    /// <summary>Whether the run has no base, and passes with warnings.</summary>
    public bool OnlyCountsWarnings { get; init; }

    /// <summary>Whether nothing fails the run, and no change was judged, because there is no base.</summary>
    public bool PassesWithoutPlan => Verdict is null || (OnlyCountsWarnings && Verdict == Warning);

    /// <summary>The worst verdict. With several inventories, it also says which of them have that cause.</summary>
    public string Heading
    {
        get
        {
            var worst = Inventories[0];
            if (PassesWithoutPlan)
                return DescribeSuccess();
            if (Inventories.Length == 1 || Verdict is NoChange)
                return worst.Heading;
            if (IsRoutine)
            {
                var changed = Inventories.Where(inventory => inventory.Verdict > NoChange).ToList();
                var costs = changed.GroupBy(inventory => PlanCost.Describe(inventory.Plan!));
                var parts = costs.Select(alike => $"{alike.Key} (in {NamePaths(alike)})");
                var tasks = worst.Plan!.HasManualTasks ? " It needs manual steps." : "";
                return $"{worst.Label}: {string.Join("; ", parts)}.{tasks}";
            }

            var alike = Inventories.Where(inventory => inventory.Heading == worst.Heading);
            return $"{worst.Heading.TrimEnd('.')} (in {NamePaths(alike)}).";
        }
    }

    /// <summary>Each inventory with all that the gate has found, for the formats of <c>lint</c>.</summary>
    public List<Compilation> Findings =>
        field ??= FindingReport.RemoveRepeated(Inventories.Select(GateFindings.Collect));

    /// <summary>Whether even the worst inventory has only a plan without warnings.</summary>
    private bool IsRoutine => Inventories[0].Plan is { } plan && PlanText.IsRoutine(plan) && Verdict == plan.Verdict;

    /// <summary>Whether <see cref="Heading"/> says all that the inventory's own heading would.</summary>
    public bool IsInHeading(InventoryResult inventory) =>
        IsRoutine && Verdict > NoChange
            ? inventory is { Verdict: Safe, Plan: { } plan } && !PlanText.NeedsOwnTools(plan)
            : inventory.Heading == Inventories[0].Heading;

    private string DescribeSuccess()
    {
        var bundles = Inventories.Length == 1 ? ", bundle up to date" : ", bundles up to date";
        var count = Inventories.Length == 1 ? $"`{Inventories[0].Path}`" : $"{Inventories.Length} inventories";
        var warnings = Inventories.Sum(one => one.CountedFindings.Count(f => f.Severity == Severity.Warning));
        var problems = warnings == 0 ? "no problems" : Quantity.Format(warnings, "warning");
        return $"OK: {count}, {problems}{(comparesBundles ? bundles : "")}.";
    }

    private static string NamePaths(IEnumerable<InventoryResult> inventories) =>
        Sentences.List(inventories.Select(inventory => $"`{inventory.Path}`"));
}
