using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen prepare prod.yml")]
[Example("consulgen prepare inventories/*.yml")]
[CommandGroup("Check and build")]
[Verb("prepare", HelpText = "Export the hosts from Ansible, update the secrets, and build: all that you commit.")]
internal sealed class PrepareOptions : WorkspaceOptions
{
    [Value(1, MetaName = "INVENTORY", HelpText = "Further inventories.")]
    public IEnumerable<string> Others { get; set; } = [];

    [Option("new-cluster", HelpText = "Create the first secrets of a cluster that never ran.")]
    public bool NewCluster { get; set; }

    [Option("same-cluster", HelpText = "Keep the secrets of an inventory that has moved, and has only new servers.")]
    public override bool SameCluster { get; set; }

    [Option("no-secrets", HelpText = "Only export the hosts and build. This needs no access to the secrets.")]
    public override bool NoSecrets { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public override bool AllowDowngrade { get; set; }
}

internal static class PrepareCommand
{
    public static int Run(PrepareOptions options, CliContext context)
    {
        if (!options.Others.Any())
            return Prepare(options, context);
        if (options.Secrets is not null)
            throw new InputException("--secrets works only with one inventory. Set `deploy.secrets` in each instead.");
        var paths = options.Others.Prepend(options.Inventory);
        var inventories = new InventoryLoader(paths, Profile.Default, context).LoadAll();
        InventoryLoader.RequireDistinctNames(inventories);
        var exitCode = ExitCode.Ok;
        foreach (var (path, _) in inventories)
        {
            options.Inventory = path;
            try
            {
                Prepare(options, context);
            }
            catch (DeployException e)
            {
                context.Error.WriteLine($"consulgen: {path}: {e.Message}\n{e.Details}".TrimEnd());
                exitCode = ExitCode.GateFails;
            }
        }

        return exitCode;
    }

    private static int Prepare(PrepareOptions options, CliContext context)
    {
        using var workspace = Workspace.Prepare(options, _ => options.NewCluster, context);
        var format = new TextFormat(context.UseColor(options.Color)) { HidesInfos = context.IsQuiet };
        format.Write([FindingReport.RemoveReleaseAge(workspace.Inventory, Severity.Error)], context.Out);
        workspace.Save();
        workspace.RecordExport();
        SecretsReport.PrintChanges(workspace.SecretsUpdate.Changes, context);
        SecretsReport.NoteUnused(workspace.SecretsUpdate.Status, workspace.Secrets, context);
        foreach (var schema in EditorSchema.Update(workspace.Inventory.YamlFiles))
            context.Note($"Updated {schema} for your editor.");
        var saved = workspace.DescribeSaved(mayCommit: true);
        context.Note(saved.Length > 0 ? saved : $"{workspace.BundleDirectory} is up to date.");
        return ExitCode.Ok;
    }
}
