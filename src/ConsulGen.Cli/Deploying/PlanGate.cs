namespace ConsulGen.Cli;

/// <summary>
/// The plans from each inventory that the cluster may run to the new one. The engine deploys only with their approvals.
/// </summary>
/// <param name="Plan">The one to show: a blocked one, or else the oldest. Null if there is no change to plan.</param>
/// <param name="Approvals">Null if a plan is blocked.</param>
internal sealed record PlanGate(ChangePlan? Plan, ImmutableArray<string>? Approvals)
{
    public const string UnknownInventory = "unknown-inventory";

    /// <exception cref="DeployException">A deployed inventory can't be read, and that isn't accepted.</exception>
    public static PlanGate Create(EngineMessage preview, Workspace workspace, ChangeOptions options, CliContext context)
    {
        var inventory = workspace.Inventory;
        var settings = new PlanSettings
        {
            IsSameFile = true,
            AcceptedRisks = options.AcceptedRisks,
            HarmlessRisks = [.. preview.HarmlessRisks],
            Hosts = preview.Selected,
            DeployedBy = [.. preview.OtherVersions],
            Today = context.Today,
        };
        var wanted = inventory.Source.Text;
        var deployed = preview.Sources.ConvertAll(source => source == wanted ? inventory : Compile(source));
        var sources = preview.Sources.FindAll(source => source != wanted);
        var plans = sources.ConvertAll(source => CreatePlan(preview.Sources.IndexOf(source)));
        var isFirstDeployment = preview.Sources.Count == 0;
        if (isFirstDeployment && preview.NewDatacenters.Count > 0)
            plans.Add(Planner.CreatePlan(null, inventory, settings));
        // Plan even an unchanged inventory, because another version of ConsulGen may have made other files from it.
        if (!isFirstDeployment && preview.OtherVersions.Count > 0 && plans.TrueForAll(plan => plan is null))
            plans.Add(Planner.CreatePlan(inventory, inventory, settings));
        if (plans.Find(plan => plan is { Verdict: Verdict.Blocked }) is { } blocked)
            return new PlanGate(blocked, null);
        var shown = plans.Find(plan => plan is { Verdict: not Verdict.NoChange });
        return new PlanGate(shown, [.. sources.Select(inventory.Source.ComputeApproval)]);

        // Plans the change from one deployed inventory. Datacenters that don't run it are compared with their own.
        ChangePlan? CreatePlan(int index)
        {
            if (deployed[index] is not { } old)
                return null;
            var others = new Dictionary<string, CompiledInventory>();
            foreach (var (datacenter, indexes) in preview.SourceIndexes)
            {
                if (indexes is not [var first, ..] || indexes.Contains(index))
                    continue;
                if (deployed[first] is { } other)
                    others[datacenter] = other;
            }

            return Planner.CreatePlan(old, inventory, settings with { Others = others });
        }

        CompiledInventory? Compile(string source)
        {
            if (inventory.CompileDeployed(source) is { } compiled)
                return compiled;
            if (options.AcceptedRisks.Contains(UnknownInventory))
                return null;
            throw new DeployException(
                "This version of ConsulGen can't read the deployed inventory, so the risks of this change are "
                    + $"unknown. To go on anyway, add --accept {UnknownInventory}. Nothing was changed."
            );
        }
    }
}
