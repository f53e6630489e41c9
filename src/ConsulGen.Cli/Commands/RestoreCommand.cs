using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen restore prod.yml --list")]
[Example("consulgen restore prod.yml backup.snap --check")]
[Example("consulgen restore prod.yml backup.snap")]
[CommandGroup("Run a cluster")]
[Verb("restore", HelpText = "Restore a backup into a running datacenter, or into empty servers.")]
internal sealed class RestoreOptions : InstallOptions
{
    [Value(1, MetaName = "SNAPSHOT", HelpText = "A name from --list, or a local file. Default: the newest backup.")]
    public string? Snapshot { get; set; }

    [Option("list", HelpText = "Only show the backups on the servers.")]
    public bool List { get; set; }

    [Option("check", HelpText = "Only restore into an isolated, temporary agent, and show what the snapshot contains.")]
    public bool Check { get; set; }

    [Option("datacenter", MetaValue = "NAME", HelpText = "Required if the inventory has several.")]
    public string? Datacenter { get; set; }

    [Option("new-cluster", HelpText = "Let other datacenters start empty, if they have lost their data too.")]
    public bool NewCluster { get; set; }

    [Option("yes", HelpText = "Don't ask. This also needs --accept data-lost.")]
    public bool Yes { get; set; }

    [Option("prune", MetaValue = "NAMES", HelpText = "Confirm the removal of these hosts and objects.")]
    public string? Prune { get; set; }

    [Option("prune-all", HelpText = "Confirm all removals, whatever they are.")]
    public bool PruneAll { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [
            .. base.ListVariables(),
            ("asks", !Yes),
            ("prune", Prune),
            ("prune_all", PruneAll),
            ("snapshot", Snapshot),
            ("list", List),
            ("check", Check),
            ("datacenter", Datacenter),
            ("new_cluster", NewCluster),
        ];
}

internal static class RestoreCommand
{
    public static int Run(RestoreOptions options, CliContext context)
    {
        // A real restore updates the secrets first, because new servers need their certificates and tokens.
        using var workspace =
            options.List || options.Check
                ? Workspace.Open(options, context)
                : Workspace.Prepare(options, mayCreateSecrets: _ => false, context);
        if (!options.List && !options.Check)
            workspace.CompareBundle();
        var launcher = new Launcher(workspace, options, context);
        launcher.Confirm = Confirm;
        var result = launcher.Run("restore", options.Check ? ["--check"] : []);
        var code = launcher.Report(result);
        context.Note($"{result.Summary} {workspace.DescribeSaved(mayCommit: result.HasSucceeded)}".TrimEnd());
        return code;

        Confirmation Confirm(EngineMessage preview)
        {
            var gate = PlanGate.Create(preview, workspace, options, context);
            var format = new PlanTextFormat(context.UseColor(options.Color), context.Out);
            if (gate.Plan is { } plan)
            {
                context.Out.Write("`restore` also deploys the inventory, which differs from the deployed one:\n\n");
                // The plan knows nothing of the lost data, so it mustn't call this run safe.
                if (plan.Verdict == Verdict.Blocked)
                    format.WriteJudgment(plan);
                format.WritePreview(plan, [], []);
                context.Out.WriteLine();
            }

            if (gate.Approvals is null)
            {
                var risks = gate.Plan!.Risks.Where(risk => risk.Severity == Severity.Error).Select(risk => risk.Rule);
                var names = string.Join(',', risks.Distinct());
                context.Out.WriteLine($"Undo that change for `restore`, or accept its risks with --accept {names}.");
                return Confirmation.Declined;
            }

            if (!launcher.ConfirmLoss(preview, options.Yes))
                return Confirmation.Declined;
            if (preview.Deploys)
                workspace.Save();
            return new Confirmation(IsConfirmed: true) { Approvals = gate.Approvals.Value };
        }
    }
}
