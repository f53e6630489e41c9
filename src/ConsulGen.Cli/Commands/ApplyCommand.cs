using CommandLine;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

[Example("consulgen apply prod.yml")]
[Example("consulgen apply prod.yml --check --diff")]
[Example("consulgen apply prod.yml --yes --locked --prune web2")]
[Example("consulgen apply prod.yml -- --ask-become-pass")]
[CommandGroup("Run a cluster")]
[Verb("apply", HelpText = "Compare the inventory with the running cluster, show the plan, ask, and deploy.")]
internal sealed class ApplyOptions : InstallOptions
{
    [Option("check", HelpText = "Only show the plan. Exit with 1 if something differs.")]
    public bool Check { get; set; }

    [Option("diff", HelpText = "Also show each object, and the changed lines of each file.")]
    public bool Diff { get; set; }

    [Option("yes", HelpText = "Don't ask. This doesn't replace --prune, --adopt, --accept or --new-cluster.")]
    public bool Yes { get; set; }

    [Option("locked", HelpText = "Fail if the exported hosts, the secrets or the bundle would change.")]
    public bool Locked { get; set; }

    [Option("prune", MetaValue = "NAMES", HelpText = "Confirm these removals, as the plan prints them.")]
    public string? Prune { get; set; }

    [Option("prune-all", HelpText = "Confirm all removals, except of objects that others have changed.")]
    public bool PruneAll { get; set; }

    [Option("adopt", MetaValue = "NAMES", HelpText = "Manage or overwrite these objects, which others have written.")]
    public string? Adopt { get; set; }

    [Option("adopt-all", HelpText = "Adopt all objects. This also undoes what others have changed.")]
    public bool AdoptAll { get; set; }

    [Option("release", MetaValue = "NAMES", HelpText = "Keep these objects, which the inventory no longer has.")]
    public string? Release { get; set; }

    [Option("new-cluster", HelpText = "Confirm the start of an empty datacenter, and create its secrets.")]
    public bool NewCluster { get; set; }

    [Option("changed", HelpText = "Contact only hosts with changed files or secrets, or with pending work.")]
    public bool Changed { get; set; }

    [Option("limit", MetaValue = "PATTERN", HelpText = "Change only these hosts or groups, as in Ansible.")]
    public string? Limit { get; set; }

    [Option("datacenter", MetaValue = "NAMES", HelpText = "Change only these datacenters, while others are off.")]
    public string? Datacenter { get; set; }

    /// <summary>Whether the preview includes removals and new datacenters that no option confirms.</summary>
    public bool PreviewsAll => Check || !Yes;

    public override bool RenewsEarly => !Locked;

    public override bool DeploysRemovals => Limit is null && Datacenter is null;

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [
            .. base.ListVariables(),
            ("asks", PreviewsAll),
            ("check", Check),
            ("prune", Prune),
            ("prune_all", PruneAll),
            ("adopt", Adopt),
            ("adopt_all", AdoptAll),
            ("release", Release),
            ("new_cluster", NewCluster),
            ("changed", Changed),
            ("datacenter", Datacenter),
        ];
}

internal sealed class ApplyCommand(ApplyOptions options, Workspace workspace, CliContext context)
{
    private readonly Launcher _launcher = new(workspace, options, context) { Limit = options.Limit };
    private bool _isOutOfDate;
    private bool _isFirstDeployment;

    public static int Run(ApplyOptions options, CliContext context)
    {
        using var workspace = Workspace.Prepare(options, MayCreateSecrets, context);
        if (options.Limit is not null)
            workspace.RequireSsh("--limit", "Leave it out. Your own tools decide which hosts change.");
        workspace.CompareBundle();
        if (options.Locked)
            RequireNoChanges(options, workspace, context);
        return new ApplyCommand(options, workspace, context).Run();

        // New secrets are saved only if the preview shows that the cluster has none, and the user confirms.
        bool MayCreateSecrets(Topology topology) =>
            options.NewCluster
            || (options.PreviewsAll && !topology.IsImported && topology.SshHosts.Any(h => h.Role == Role.Server));
    }

    /// <summary>
    /// Enforces <c>--locked</c>. A certificate that expires soon gets only a note, because no commit has caused that.
    /// </summary>
    private static void RequireNoChanges(ApplyOptions options, Workspace workspace, CliContext context)
    {
        var advice = $"Run `{workspace.Secrets.FormatPrepareCommand(options.Output)}`, and commit the result.";
        var changes = SecretsReport.Describe(workspace.SecretsUpdate.Changes);
        if (workspace.ChangedPaths.Any())
            throw new DeployException(
                $"--locked doesn't allow changes to {string.Join(", ", workspace.ChangedPaths)}. {advice}",
                string.Join('\n', changes.Select(change => $"  to be {change.Action}: {change.Subject}"))
            );
        var status = workspace.SecretsUpdate.Status;
        if (status.FirstExpiry <= context.Clock.GetUtcNow().UtcDateTime + SecretsRequest.DefaultRenewBefore)
            context.Note($"Note: {status.FirstToExpire} expires on {status.FirstExpiry:yyyy-MM-dd}. {advice}");
    }

    private int Run()
    {
        List<string> arguments = [];
        if (options.Check)
            arguments.Add("--check");
        if (options.Diff)
            arguments.Add("--diff");
        _launcher.Confirm = Confirm;
        var result = _launcher.Run("deploy", arguments);
        var code = _launcher.Report(result);
        if (workspace.SecretsUpdate.HasFirstSecrets && result.Errors.Exists(error => error.Kind == "wrong-secrets"))
            context.Note($"If this cluster already runs, restore its secrets in {workspace.SecretsDirectory}.");
        if (_isOutOfDate)
        {
            var paths = string.Join(", ", workspace.ChangedPaths);
            context.Note(result.HasSucceeded ? $"Out of date: {paths}." : $"{result.Summary} Out of date: {paths}.");
            return ExitCode.GateFails;
        }

        context.Note($"{result.Summary} {workspace.DescribeSaved(mayCommit: result.HasSucceeded)}".TrimEnd());
        if (result.HasSucceeded && WebUi.ListUrls(workspace.Topology).FirstOrDefault() is { } url)
            context.Note($"The web UI is at {url}");
        if (result.HasSucceeded && _isFirstDeployment && !options.Check)
            context.Note($"To ask the cluster, run: consulgen exec {options.DescribeInventory()} -- consul members");
        return code;
    }

    private Confirmation Confirm(EngineMessage preview)
    {
        var skipped = preview.Skipped == 0 ? "" : $", and didn't check {preview.Skipped}";
        var isExternal = workspace.Topology.Deploy.HasExternalHosts;
        var compared = isExternal ? "the objects in Consul" : Quantity.Format(preview.Compared, "host");
        context.Note($"{workspace.Topology.Name}: compared {compared} with the inventory{skipped}");
        var gate = PlanGate.Create(preview, workspace, options, context);
        var format = new PlanTextFormat(context.UseColor(options.Color), context.Out);
        if (gate.Approvals is null)
            format.Write(gate.Plan!);
        else
            Show(preview, gate.Plan, format);
        context.Out.Flush();
        _isFirstDeployment = preview.Sources.Count == 0;
        _isOutOfDate = preview.IsCheck && workspace.ChangedPaths.Any();
        if (gate.Approvals is null || !(preview.IsCheck || IsConfirmed(preview)))
            return Confirmation.Declined;
        if (!preview.IsCheck)
            workspace.Save();
        return new Confirmation(IsConfirmed: true) { Approvals = gate.Approvals.Value };
    }

    private void Show(EngineMessage preview, ChangePlan? plan, PlanTextFormat format)
    {
        var mayCreateSecrets = options.NewCluster || plan?.Deployment?.CreatesSecrets is true;
        if (workspace.SecretsUpdate.HasFirstSecrets && !mayCreateSecrets)
            throw new DeployException(
                $"This cluster already runs, but its secrets aren't in {workspace.SecretsDirectory}. Restore them, or "
                    + $"take them over: {workspace.Secrets.FormatCommand("secrets", "--from", "DIRECTORY")}"
            );
        // The plan knows only the inventories, so it takes an object that only changes its owner for a new or deleted
        // one. Remove those changes from the plan.
        var kept = preview.Differences.Where(d => d.Kind == "ownership").Select(d => d.Subject).ToHashSet();
        if (plan is not null)
            plan = plan with
            {
                Changes = plan.Changes.RemoveAll(c => !c.PruneNames.IsEmpty && kept.IsSupersetOf(c.PruneNames)),
            };
        var others = DriftList.Create(preview, plan, workspace.SecretsUpdate).ToImmutableArray();
        if (!options.Diff)
        {
            others = DriftList.GroupObjects(others);
            plan = plan is null ? null : plan with { Changes = DriftList.GroupObjects(plan.Changes) };
        }

        if (plan is not null || others.Length > 0 || preview.Steps.Count > 0)
        {
            context.Out.WriteLine();
            if (plan is not null)
                format.WriteJudgment(plan);
            format.WritePreview(plan, others, preview.IsCheck || !options.Yes ? preview.Steps : []);
        }

        _launcher.Change = string.Join("; ", (plan?.Changes ?? []).Concat(others).Select(Summarize));
        foreach (var sideEffect in preview.SideEffects)
            context.Out.Write($"\n{SafeText.Sanitize(sideEffect)}\n");
        foreach (var loss in preview.Losses)
            context.Out.Write($"\nWarning: {SafeText.Sanitize(loss.Text)}.\n");
        foreach (var host in preview.Hosts.Where(host => host.Diff is [_, ..]))
            context.Out.Write($"\n{host.Name}:\n{string.Join('\n', host.Diff!)}\n");
    }

    /// <summary>Describes a change for the history. It names the changed keys, but not their values.</summary>
    private static string Summarize(Change change)
    {
        var what = change.Details.IsEmpty ? change.Summary : string.Join(", ", change.Details.Select(d => d.Key));
        return change.Kind switch
        {
            DifferenceKind.Added => $"add {change.Title}",
            DifferenceKind.Removed => $"remove {change.Title}",
            _ => what.Length == 0 ? change.Title : $"{change.Title}: {what}",
        };
    }

    private bool IsConfirmed(EngineMessage preview)
    {
        var hasWork = preview.Steps.Count + preview.Hosts.Count + preview.Differences.Count > 0;
        return options.Yes
            || !(hasWork || workspace.SecretsUpdate.HasFirstSecrets)
            || _launcher.AskYesOrNo(CreateQuestion(preview), DescribeOptions(preview));
    }

    private string CreateQuestion(EngineMessage preview)
    {
        var question = "Apply these changes?";
        if (preview.NewDatacenters.Count > 0)
            question += $" This starts {HostNames.Short(preview.NewDatacenters)} as new and empty.";
        if (workspace.SecretsUpdate.HasFirstSecrets)
            question += $" This creates {workspace.SecretsDirectory}.";
        if (preview.Takeovers.Count > 0)
            question += $" This takes over the running agents of {HostNames.Short(preview.Takeovers)}.";
        if (preview.Adopt.Count > 0)
            question += $" This adopts {Quantity.Format(preview.Adopt.Count, "existing object")}.";
        if (preview.Overwrites > 0)
            question += $" This overwrites {preview.Overwrites} of them.";
        if (preview.Losses.Count > 0)
            question += $" This accepts {Quantity.Format(preview.Losses.Count, "warning")}.";
        if (preview.Prune.Count > 0)
            question += $" This removes {HostNames.Short(preview.Prune)}.";
        if (DeletesObjects(preview))
            question += " To keep an object in Consul, answer no, and name it with --release.";
        return question;
    }

    /// <summary>Whether a removal is that of an object in Consul, whose name has the form KIND:NAME.</summary>
    private static bool DeletesObjects(EngineMessage preview) =>
        preview.Prune.Exists(name => name.Contains(':', StringComparison.Ordinal));

    /// <summary>The options that confirm the same as the question.</summary>
    private string DescribeOptions(EngineMessage preview)
    {
        List<string> words = ["--yes"];
        if (preview.NewDatacenters.Count > 0 || workspace.SecretsUpdate.HasFirstSecrets)
            words.Add("--new-cluster");
        if (preview.Prune.Count > 0)
            words.AddRange(["--prune", NameList.Format(preview.Prune)]);
        if (preview.Adopt.Count > 0)
            words.AddRange(preview.Adopt.Count > 20 ? ["--adopt-all"] : ["--adopt", NameList.Format(preview.Adopt)]);
        var risks = preview.Losses.Select(l => l.Risk).Concat(preview.Takeovers.Select(_ => PlanGate.UnknownInventory));
        if (risks.Any())
            words.AddRange(["--accept", string.Join(',', risks.Union(options.AcceptedRisks))]);
        var keep = DeletesObjects(preview) ? " To keep an object, name it with --release instead of --prune." : "";
        return $"To apply these changes, add {Shell.Line(words)}.{keep}";
    }
}
