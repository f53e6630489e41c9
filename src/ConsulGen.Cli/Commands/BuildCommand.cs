using CommandLine;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen build prod.yml")]
[Example("consulgen build prod.yml --check")]
[CommandGroup("Check and build")]
[Verb("build", HelpText = "Check an inventory and write the files for every host.")]
internal sealed class BuildOptions : CommonOptions
{
    [Value(
        0,
        MetaName = "INVENTORY",
        HelpText = "Files, directories, or - for standard input. Default: inventory.yml."
    )]
    public IEnumerable<string> Inventories { get; set; } = [];

    [Option('o', "output", Default = DefaultOutput, MetaValue = "DIR", HelpText = "Write the bundle to DIR/NAME.")]
    public string Output { get; set; } = DefaultOutput;

    [Option("check", HelpText = "Write nothing. Exit with 1 if the bundle or committed secrets are out of date.")]
    public bool Check { get; set; }

    [Option("force", HelpText = "Delete foreign files that are in the way, and replace another inventory's bundle.")]
    public bool Force { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public bool AllowDowngrade { get; set; }
}

internal static class BuildCommand
{
    public static int Run(BuildOptions options, CliContext context)
    {
        context.Progress.Begin("Checking the inventory");
        _ = Task.Run(BundleBuilder.LoadTemplates);
        var paths = options.Inventories.DefaultIfEmpty(DiskSpelling.Correct(CommandOptions.DefaultInventory));
        var loader = new InventoryLoader(paths, options.Profile, context)
        {
            Output = options.Output,
            DefersFileChecks = true,
        };
        var inventories = loader.LoadAll();
        InventoryLoader.RequireDistinctNames(inventories);
        var exitCode = ExitCode.Ok;
        foreach (var (path, compilation) in inventories)
            exitCode = Math.Max(exitCode, Build(path, compilation, options, context));
        return exitCode;
    }

    /// <summary>Renders the bundle first, because some checks read its files.</summary>
    private static int Build(string path, Compilation compilation, BuildOptions options, CliContext context)
    {
        var passes = compilation.Findings.All(finding => finding.Severity < options.FailOn);
        if (compilation is not CompiledInventory inventory || !passes)
            return Math.Max(Report(compilation, options, context), ExitCode.GateFails);
        // With --fail-on above error, the inventory can still have errors.
        if (BundleLocation.Build(inventory, path, options.Output) is not { } bundle)
            return Report(inventory, options, context);

        var secrets = new SecretsArguments(inventory.Topology, path);
        if (!options.Force)
            secrets.RequireOwnBundle(options.Output, context);
        if (StaleExport.FindAlone(inventory, path, options.Output, context)?.ToProblem() is { } stale)
        {
            context.Error.WriteLine($"warning {stale.Rule.Name}: {stale.Message} {stale.Help}");
            if (options.FailOn <= Severity.Warning)
                return Math.Max(Report(inventory, options, context), ExitCode.GateFails);
        }

        if (options.Check)
        {
            var check = new GeneratedFilesCheck(secrets, options.Output, options.AllowDowngrade, context);
            var outdated = check.FindOutdated(bundle);
            var code = Report(inventory, options, context);
            return code == ExitCode.Ok ? ReportComparison(outdated, bundle, options, context) : code;
        }

        using var staged = Stage(bundle, options, context);
        var result = Report(inventory, options, context);
        return result == ExitCode.Ok ? ReportChanges(staged.Commit(), bundle, options, context) : result;
    }

    /// <summary>Finishes the checks, and prints the findings.</summary>
    /// <returns><see cref="ExitCode.Ok"/> only if the bundle may be used.</returns>
    private static int Report(Compilation compilation, BuildOptions options, CliContext context)
    {
        var format = new TextFormat(context.UseColor(options.Color))
        {
            HidesInfos = context.IsQuiet && options.FailOn > Severity.Info,
        };
        var reported = FindingReport.RemoveReleaseAge(compilation.FinishChecks(), options.FailOn);
        var code = FindingReport.Write([reported], format, options, context);
        return code == ExitCode.Ok && reported.HasErrors ? ExitCode.GateFails : code;
    }

    private static int ReportComparison(GateProblem? outdated, Bundle bundle, BuildOptions options, CliContext context)
    {
        if (outdated is null)
        {
            context.Note($"{Target(options, bundle)} is up to date.");
            return ExitCode.Ok;
        }

        foreach (var line in outdated.Details)
            context.Out.WriteLine(line);
        context.Out.Flush();
        // Without details, --quiet would leave no reason.
        if (!context.IsQuiet || outdated.Details.IsEmpty)
            context.Error.WriteLine($"{outdated.Message} {outdated.Help}");
        return ExitCode.GateFails;
    }

    private static StagedBundle Stage(Bundle bundle, BuildOptions options, CliContext context)
    {
        LinkPolicy.Check(options.Output);
        context.Progress.Begin("Building file");
        var writer = new BundleWriter(options.Output, context.Git, _ => context.Progress.Count());
        VersionPin.Check(Target(options, bundle), options.AllowDowngrade);
        return writer.Stage(bundle, options.Force);
    }

    private static int ReportChanges(BundleChanges changes, Bundle bundle, BuildOptions options, CliContext context)
    {
        var foreign = changes.ListForeignFiles();
        foreach (var path in foreign)
            context.Out.WriteLine(
                $"foreign  {Target(options, bundle)}/{path}: no build wrote it. Move it to `files` in the inventory, "
                    + "or delete it with --force."
            );
        if (foreign.Count > 0)
        {
            context.Note($"{Target(options, bundle)} has foreign files. Nothing was written.");
            return ExitCode.GateFails;
        }

        context.Note($"{Target(options, bundle)}: {Summary(changes)}");
        var isFirstBuild = changes.Changes.Count(c => c.Kind == ChangeKind.Added) == changes.Files;
        if (isFirstBuild)
            context.Note($"To deploy it, follow {Target(options, bundle)}/README.md.");
        return ExitCode.Ok;
    }

    private static string Summary(BundleChanges changes)
    {
        var counts = changes
            .Changes.GroupBy(c => c.Kind)
            .OrderBy(g => g.Key)
            .Select(g => $"{g.Count()} {Word(g.Key)}")
            .DefaultIfEmpty("nothing changed");
        return $"{Quantity.Format(changes.Files, "file")}, " + string.Join(", ", counts);
    }

    private static string Target(BuildOptions options, Bundle bundle) => $"{options.Output.TrimEnd('/')}/{bundle.Name}";

    private static string Word(ChangeKind kind) => kind.ToString().ToLowerInvariant();
}
