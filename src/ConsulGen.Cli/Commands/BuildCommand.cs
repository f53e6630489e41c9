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
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option('o', "output", Default = "output", MetaValue = "DIR", HelpText = "Write the bundle to DIR/NAME.")]
    public string Output { get; set; } = "output";

    [Option("check", HelpText = "Write nothing. Exit with 1 if the bundle is out of date.")]
    public bool Check { get; set; }

    [Option("force", HelpText = "Overwrite files that someone edited or added in the bundle.")]
    public bool Force { get; set; }
}

internal static class BuildCommand
{
    public static int Run(BuildOptions options, CliContext context)
    {
        context.Progress.Begin("Checking the inventory");
        _ = Task.Run(BundleBuilder.LoadTemplates);
        var input = InventoryInput.Read(options.Inventory, context);
        var compilation = InventoryCompiler.Compile(input, new CompileOptions { Profile = options.Profile });
        var exitCode = ExitCode.Ok;
        foreach (var found in BaseInventory.Expand(options.Inventory, compilation, others: [], context))
            exitCode = Math.Max(exitCode, Build(found.Inventory, options, context));
        return exitCode;
    }

    private static int Build(Compilation compilation, BuildOptions options, CliContext context)
    {
        var code = FindingReport.Write(
            [compilation],
            new TextFormat(context.UseColor(options.Color)),
            options,
            context
        );
        if (code != ExitCode.Ok)
            return code;
        // With --fail-on above error, the inventory can still have errors.
        if (compilation.Build() is not { } bundle)
            return ExitCode.GateFails;
        if (options.Output.Length == 0)
            throw new InputException("--output is empty. To write to this directory, use --output .");

        LinkPolicy.Check(options.Output);
        context.Progress.Begin(options.Check ? "Comparing file" : "Building file");
        var writer = new BundleWriter(options.Output, context.Progress.Count);
        return options.Check ? Check(writer, bundle, options, context) : Write(writer, bundle, options, context);
    }

    private static int Check(BundleWriter writer, Bundle bundle, BuildOptions options, CliContext context)
    {
        var changes = writer.Compare(bundle);
        foreach (var change in changes.Changes)
            context.Out.WriteLine($"{Word(change.Kind),-8} {Target(options, bundle)}/{change.Path}");
        context.Note(
            changes.IsUpToDate
                ? $"{Target(options, bundle)} is up to date."
                : $"{Target(options, bundle)} is out of date: "
                    + $"{Quantity.Format(changes.Changes.Length, "file differs", "files differ")}. Run: consulgen "
                    + $"build {options.Inventory}{(options.Output == "output" ? "" : $" -o {options.Output}")}"
        );
        return changes.IsUpToDate ? ExitCode.Ok : ExitCode.GateFails;
    }

    private static int Write(BundleWriter writer, Bundle bundle, BuildOptions options, CliContext context)
    {
        var changes = writer.Write(bundle, options.Force);
        var kept = changes.Changes.Where(c => c.Kind is ChangeKind.Edited or ChangeKind.InTheWay).ToList();
        var orForce = options.Force ? "" : ", or run the build with --force";
        foreach (var change in kept)
            context.Out.WriteLine(
                change.Kind == ChangeKind.Edited
                    ? $"edited   {Target(options, bundle)}/{change.Path}: kept, because someone edited it. Move the "
                        + $"change to the inventory{orForce}."
                    : $"foreign  {Target(options, bundle)}/{change.Path}: kept, because no build wrote it. Remove "
                        + $"it{orForce}."
            );
        context.Note($"{Target(options, bundle)}: {Summary(changes)}");
        if (changes.Changes.Count(c => c.Kind == ChangeKind.Added) == changes.Files)
            context.Note($"To deploy it, follow {Target(options, bundle)}/README.md.");
        return kept.Count == 0 ? ExitCode.Ok : ExitCode.GateFails;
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

    private static string Word(ChangeKind kind) =>
        kind == ChangeKind.InTheWay ? "foreign" : kind.ToString().ToLowerInvariant();
}
