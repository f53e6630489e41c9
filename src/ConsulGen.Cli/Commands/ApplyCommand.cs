using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen apply prod.yml")]
[Example("consulgen apply prod.yml --check --diff")]
[Example("consulgen apply prod.yml --yes --locked --prune web2")]
[Example("consulgen apply prod.yml -- --ask-become-pass")]
[CommandGroup("Run a cluster")]
[Verb("apply", HelpText = "Compare the inventory with the running cluster, show the plan, ask, and deploy.")]
internal sealed class ApplyOptions : ChangeOptions
{
    [Option("check", HelpText = "Only show the plan. Exit with 1 if something differs.")]
    public bool Check { get; set; }

    [Option("diff", HelpText = "Also show the changed lines of each file.")]
    public bool Diff { get; set; }

    [Option("yes", HelpText = "Don't ask. Removals need --prune, and a new cluster needs --new-cluster.")]
    public bool Yes { get; set; }

    [Option("locked", HelpText = "Fail if the exported hosts, the secrets or the bundle would change.")]
    public bool Locked { get; set; }

    [Option("prune", MetaValue = "NAMES", HelpText = "Confirm these removals, as the plan prints them.")]
    public string? Prune { get; set; }

    [Option("new-cluster", HelpText = "Confirm the start of an empty datacenter, and create its secrets.")]
    public bool NewCluster { get; set; }

    [Option("changed", HelpText = "Contact only hosts with changed files or secrets, or with pending work.")]
    public bool Changed { get; set; }

    [Option("limit", MetaValue = "PATTERN", HelpText = "Change only these hosts, as in Ansible.")]
    public string? Limit { get; set; }

    [Option("binaries", MetaValue = "DIR", HelpText = "Has VERSION/amd64/consul, and so on, for `install: local`.")]
    public string? Binaries { get; set; }

    [Option("mirror", MetaValue = "URL", HelpText = "Download Consul from here, and not from HashiCorp.")]
    public string? Mirror { get; set; }

    /// <summary>Whether the preview includes removals and new datacenters that no option confirms.</summary>
    public bool PreviewsAll => Check || !Yes;

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [
            .. base.ListVariables(),
            ("asks", PreviewsAll),
            ("check", Check),
            ("prune", Prune),
            ("new_cluster", NewCluster),
            ("changed", Changed),
            ("binaries", Binaries),
            ("mirror", Mirror),
        ];
}

internal sealed class ApplyCommand(ApplyOptions options, Workspace workspace, CliContext context)
{
    private readonly Launcher _launcher = new(workspace, options, context);
    private Outcome _outcome;

    private enum Outcome
    {
        /// <summary>The engine has stopped before its preview.</summary>
        NotCompared,

        /// <summary>The user, <c>--check</c> or a blocked plan has stopped the changes.</summary>
        Refused,

        NothingToDo,
        Confirmed,
    }

    public static int Run(ApplyOptions options, CliContext context)
    {
        using var workspace = Workspace.Prepare(options, MayCreateSecrets, context);
        if (options.Locked && workspace.ChangedPaths.Any())
            throw new DeployException(
                $"--locked doesn't allow changes to {string.Join(", ", workspace.ChangedPaths)}. Run "
                    + $"`{Shell.Line("consulgen", "prepare", options.Inventory)}`, and commit the result."
            );
        return new ApplyCommand(options, workspace, context).Run();

        // They are saved only if the preview shows that the cluster has none, and the user confirms it.
        bool MayCreateSecrets(Topology topology) =>
            options.NewCluster
            || (options.PreviewsAll && !topology.IsImported && topology.Agents.Any(a => a.IsServer && a.IsDeployed));
    }

    private int Run()
    {
        List<string> arguments = options.Limit is { } limit ? ["--limit", limit] : [];
        if (options.Check)
            arguments.Add("--check");
        if (options.Diff)
            arguments.Add("--diff");
        _launcher.Confirm = Confirm;
        var result = _launcher.Run("deploy", arguments);
        var code = _launcher.Report(result);
        var isAboutSecrets = result.Errors.Exists(error => error.Contains("secrets", StringComparison.Ordinal));
        if (_outcome == Outcome.NotCompared && workspace.HasFirstSecrets && isAboutSecrets)
            context.Note($"If this cluster already runs, restore its secrets in {workspace.SecretsDirectory}.");
        if (_outcome is Outcome.NotCompared or Outcome.Refused)
            return ExitCode.GateFails;
        var state =
            code != ExitCode.Ok ? "The deployment has stopped. Fix the cause, and run the command again."
            : options.Limit is not null ? $"The selected hosts of {workspace.Topology.Name} are up to date."
            : result.Pending.Count > 0 ? $"{workspace.Topology.Name} is up to date, except for what is pending."
            : $"{workspace.Topology.Name} is up to date.";
        context.Note($"{state} {workspace.DescribeSaved(mayCommit: code == ExitCode.Ok)}".TrimEnd());
        if (code == ExitCode.Ok && WebUi.ListUrls(workspace.Topology).FirstOrDefault() is { } url)
            context.Note($"The web UI is at {url}");
        return code;
    }

    private bool Confirm(EngineMessage preview)
    {
        _outcome = Decide(preview);
        context.Out.Flush();
        if (_outcome == Outcome.Refused || options.Check)
            return false;
        workspace.Save();
        return true;
    }

    private Outcome Decide(EngineMessage preview)
    {
        var skipped = preview.Skipped == 0 ? "" : $", and didn't check {preview.Skipped}";
        var compared = Quantity.Format(preview.Compared, "host");
        context.Note($"{workspace.Topology.Name}: compared {compared} with the inventory{skipped}");
        var plan = CreatePlan(preview);
        var format = new PlanTextFormat(FindingReport.UseColor(options.Color, context), context.Out);
        if (plan is { Verdict: Verdict.Blocked })
        {
            format.Write(plan);
            return Outcome.Refused;
        }

        if (workspace.HasFirstSecrets && !options.NewCluster && plan?.Deployment?.CreatesSecrets is not true)
            throw new DeployException(
                $"This cluster already runs, but its secrets aren't in {workspace.SecretsDirectory}. Restore them, or "
                    + $"take them over: {workspace.Secrets!.Command("--from", "DIRECTORY")}"
            );
        var others = DriftList.Create(preview, plan, workspace.Secrets).ToList();
        if (plan is not null || others.Count > 0)
        {
            context.Out.WriteLine();
            format.WritePreview(plan, others, options.Check ? preview.Steps : []);
        }

        if (plan is not null && options.Limit is not null)
            context.Out.WriteLine("\nThis is the plan for all hosts. With --limit, only the selected ones change.");
        foreach (var host in preview.Hosts.Where(host => host.Diff is [_, ..]))
            context.Out.Write($"\n{host.Name}:\n{string.Join('\n', host.Diff!)}\n");
        var hasWork = preview.Steps.Count + preview.Hosts.Count + preview.Differences.Count > 0;
        if (options.Check)
            return CheckSaved(hasWork);
        if (!hasWork && !workspace.HasFirstSecrets)
            return Outcome.NothingToDo;
        // The engine would apply the rest of an old commit, and only then report what is left over.
        if (options is { Yes: true, Limit: null, Prune: null or "" } && preview.Prune.Count > 0)
            throw new DeployException($"--yes confirms no removal. {DescribeOptions(preview)} Nothing was changed.");
        if (options.Yes || _launcher.AskYesOrNo(CreateQuestion(preview), DescribeOptions(preview)))
            return Outcome.Confirmed;
        context.Note("Nothing was changed.");
        return Outcome.Refused;
    }

    private Outcome CheckSaved(bool hasWork)
    {
        context.Out.Flush();
        var paths = workspace.ChangedPaths.ToList();
        if (paths.Count > 0)
            context.Note($"Out of date: {string.Join(", ", paths)}.");
        return hasWork || paths.Count > 0 ? Outcome.Refused : Outcome.NothingToDo;
    }

    /// <summary>From the deployed inventory to this one. Null if they mean the same, or if none is known.</summary>
    private ChangePlan? CreatePlan(EngineMessage preview)
    {
        var inventory = workspace.Inventory;
        if (preview.Source == inventory.Source!.Text)
            return null;
        var deployed = preview.Source.Length == 0 ? null : inventory.CompileDeployed(preview.Source);
        var isFirstStart = preview.Source.Length == 0 && preview.NewDatacenters.Count > 0;
        if (deployed is null && !isFirstStart)
        {
            context.Note("The cluster has no record of its inventory, so the risks of these changes aren't known.");
            return null;
        }

        var settings = new PlanSettings
        {
            IsSameFile = true,
            AcceptedRisks = options.AcceptedRisks,
            HarmlessRisks = [.. preview.HarmlessRisks],
            Today = context.Clock.GetUtcNow().ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
        };
        var plan = Planner.CreatePlan(deployed, inventory, settings);
        return plan is { Verdict: Verdict.NoChange } ? null : plan;
    }

    private string CreateQuestion(EngineMessage preview)
    {
        var question = "Apply these changes?";
        if (preview.NewDatacenters.Count > 0)
            question += $" This starts {HostNames.Short(preview.NewDatacenters)} as new and empty.";
        if (workspace.HasFirstSecrets)
            question += $" This creates {workspace.SecretsDirectory}.";
        if (preview.Prune.Count > 0)
            question += $" This removes {HostNames.Short(preview.Prune)}.";
        return question;
    }

    /// <summary>The options that confirm the same as the question.</summary>
    private string DescribeOptions(EngineMessage preview)
    {
        List<string> words = ["--yes"];
        if (preview.NewDatacenters.Count > 0 || workspace.HasFirstSecrets)
            words.Add("--new-cluster");
        if (preview.Prune.Count > 0)
            words.AddRange(["--prune", string.Join(',', preview.Prune)]);
        return $"To apply these changes, add {Shell.Line(words)}.";
    }
}
