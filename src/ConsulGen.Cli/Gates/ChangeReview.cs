namespace ConsulGen.Cli;

/// <summary>Plans the change of an inventory with what else Git has, for <c>plan</c> and <c>check</c>.</summary>
/// <param name="git">Null if the old inventory is a file.</param>
internal sealed class ChangeReview(GateSettings settings, GitRevision? git)
{
    /// <inheritdoc cref="CommittedFiles.FindBundle"/>
    public ICommittedBundle? FindBundle(InventoryChange change) =>
        git is null ? null : new CommittedFiles(git, settings.Output).FindBundle(change);

    /// <inheritdoc cref="StaleExport.Find" path="/returns"/>
    public StaleExport? FindStaleExport(InventoryChange change) =>
        git is null ? null : StaleExport.Find(change, git, settings.Output);

    /// <param name="bundle">The result of <see cref="FindBundle"/>.</param>
    /// <param name="changedPaths">See <see cref="PlanSettings.ChangedPaths"/>.</param>
    /// <returns>Null if an inventory can't be read.</returns>
    public ChangePlan? CreatePlan(
        InventoryChange pair,
        ICommittedBundle? bundle,
        IReadOnlyCollection<string>? changedPaths
    )
    {
        if (pair.New is null)
            return Planner.CreateForDeletion(pair.Old!);
        var committed = git is null ? null : new CommittedFiles(git, settings.Output);
        UncheckedChange[] stale = FindStaleExport(pair) is { } export ? [export.ToUncheckedChange()] : [];
        var planning = new PlanSettings
        {
            InventoryPath = pair.InventoryPath == "-" ? "INVENTORY" : pair.InventoryPath,
            OutputPath = settings.Output,
            IsSameFile = git is not null,
            CommittedBundle = bundle,
            ChangedPaths = changedPaths,
            DeployEmitter = new DeployEmitter(),
            Secrets = [.. committed?.ReadSecrets(pair) ?? []],
            Unread = git is null ? [] : [.. stale, .. MovedMachines.Find(pair)],
            Today = settings.Today,
        };
        var plan = Planner.CreatePlan(pair.Old, pair.New, planning);
        return plan is null ? null : plan with { Base = pair.Commit, NewerBranch = pair.NewerBranch };
    }

    public int ChooseExitCode(List<ChangePlan> plans)
    {
        if (plans.Exists(plan => plan.Verdict == Verdict.Blocked || plan.HighestSeverity >= settings.FailOn))
            return ExitCode.GateFails;
        if (!settings.DetailedExitCode)
            return ExitCode.Ok;
        if (plans.Exists(plan => plan.HasManualTasks))
            return ExitCode.ManualTasks;
        return plans.Exists(plan => plan.HasChanges) ? ExitCode.SafeChange : ExitCode.Ok;
    }
}
