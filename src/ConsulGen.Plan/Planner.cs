namespace ConsulGen.Plan;

/// <summary>Creates the plan of a change.</summary>
public static class Planner
{
    /// <param name="today">Such as <c>2027-01-31</c>, to find expired acceptances. Null skips this check.</param>
    /// <returns>Null if one of the inventories isn't valid YAML.</returns>
    public static ChangePlan? CreatePlan(Compilation old, Compilation next, string? today = null)
    {
        if (old.Topology is null || next.Topology is null)
            return null;
        var withFiles = !old.HasErrors && !next.HasErrors;
        var change = TopologyDifference.Compare(old.Topology, next.Topology, withFiles) with
        {
            Paths = new(PathsOf(old, "old", "rollback"), PathsOf(next, "new", "output"), next.Topology.Name),
        };
        var files = withFiles ? FileDifference.Shared(change) : [];
        var all = Risks(change);
        // After an acceptance, the plan shows the steps.
        var stages = next.HasErrors || all.Any(MustNotHappen) ? default : StageBuilder.Build(change, files);
        if (!stages.IsDefaultOrEmpty)
            all = All((rule, report) => rule.Check(change, stages, report), all);
        var (risks, accepted) = AcceptedRisks.Split(all, next.Inventory?.Risks ?? [], today);
        var plan = new ChangePlan(change, risks)
        {
            Errors = [.. next.Findings.Where(f => f.Severity == Severity.Error)],
            OldErrors = [.. old.Findings.Where(f => f.Severity == Severity.Error)],
            NewWarnings = FindNewWarnings(old, next),
            Accepted = accepted,
            SharedFiles = files,
            Groups = ChangeGroup.GroupHosts(change, withFiles),
            ClusterChanges = ClusterChange.Find(change, files),
        };
        if (
            !plan.Errors.IsEmpty
            || plan.Risks.Any(HidesSteps)
            || all.Any(d => d.Severity == Severity.Error && RiskCatalog.All[d.Rule].HasNoSteps)
        )
            return plan;
        return plan with
        {
            Stages = CopySteps.Insert(stages.IsDefault ? StageBuilder.Build(change, files) : stages, change),
        };
    }

    private static ImmutableArray<Finding> FindNewWarnings(Compilation old, Compilation next)
    {
        var known = old.Findings.Select(f => f.Rule).ToHashSet(StringComparer.Ordinal);
        return [.. next.Findings.Where(f => f.Severity == Severity.Warning && !known.Contains(f.Rule))];
    }

    private static InventoryPaths PathsOf(Compilation compilation, string side, string output) =>
        InventoryPaths.Create(
            [.. compilation.Sources.Select(s => s.Path)],
            compilation.Inventory is { HasName: true, Name: var name } ? name : null,
            side,
            output
        );

    /// <summary>If a change must not happen at all, people would only follow its steps.</summary>
    private static bool MustNotHappen(Risk risk) => HidesSteps(risk) && !RiskCatalog.All[risk.Rule].NeedsOnlyAcceptance;

    private static bool HidesSteps(Risk risk) =>
        risk.Severity == Severity.Error && !RiskCatalog.All[risk.Rule].StepsAvoidIt;

    public static ImmutableArray<Risk> Risks(TopologyChange change) =>
        All((rule, report) => rule.Check(change, report), []);

    private static ImmutableArray<Risk> All(Action<RiskRule, RiskRule.Report> check, ImmutableArray<Risk> known)
    {
        var risks = known.ToList();
        foreach (var rule in RiskCatalog.Rules)
            check(rule, (level, span, message, help, hosts) =>
                risks.Add(new Risk(rule.Name, level, span, message, help, [.. hosts.Distinct(StringComparer.Ordinal)]))
            );
        risks.Sort(Risk.Compare);
        return [.. risks];
    }
}

/// <summary>What a change of the inventory does to the running cluster, and the steps to apply it.</summary>
/// <param name="Risks">The most severe first.</param>
public sealed record ChangePlan(TopologyChange Change, ImmutableArray<Risk> Risks)
{
    /// <summary>Errors in the new inventory, which prevent a build.</summary>
    public ImmutableArray<Finding> Errors { get; init; } = [];

    /// <summary>Errors in the old inventory. The cluster can differ from it then, and no files are compared.</summary>
    public ImmutableArray<Finding> OldErrors { get; init; } = [];

    /// <summary>Warnings of lint rules that report nothing for the old inventory. They don't block the plan.</summary>
    public ImmutableArray<Finding> NewWarnings { get; init; } = [];

    /// <summary>What the plan shows of <c>lint</c>.</summary>
    public ImmutableArray<Finding> Findings => [.. Errors, .. NewWarnings];

    /// <summary>Risks that the new inventory accepts. They don't affect the verdict.</summary>
    public ImmutableArray<AcceptedRisk> Accepted { get; init; } = [];

    /// <summary>Changed files that belong to no host. Empty if one of the inventories can't be built.</summary>
    public ImmutableArray<FileChange> SharedFiles { get; init; } = [];

    /// <summary>In order. A blocked change has steps only if these avoid the risk.</summary>
    public ImmutableArray<Stage> Stages { get; init; } = [];

    public ImmutableArray<ChangeGroup> Groups { get; init; } = [];

    public ImmutableArray<ClusterChange> ClusterChanges { get; init; } = [];

    /// <summary>Whether the inventory accepts a risk that breaks something.</summary>
    public bool AcceptsError => Accepted.Any(a => a.Risk.Severity == Severity.Error);

    public Verdict Verdict
    {
        get
        {
            if (!Errors.IsEmpty || Risks.Any(d => d.Severity == Severity.Error))
                return Verdict.Blocked;
            if (AcceptsError || Stages.Any(s => s.NeedsOrder))
                return Verdict.SafeInOrder;
            return Groups.IsEmpty && SharedFiles.IsEmpty ? Verdict.NoChange : Verdict.Safe;
        }
    }
}

/// <summary>Whether a change is safe to apply.</summary>
public enum Verdict
{
    NoChange,

    /// <summary>In any order and at any time.</summary>
    Safe,

    /// <summary>Only if the plan's steps are followed in order.</summary>
    SafeInOrder,

    /// <summary>It would break the running cluster, or the new inventory has errors.</summary>
    Blocked,
}
