using CommandLine;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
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

    [Option("force", HelpText = "Delete files that no build wrote, if they are in the way or get deployed.")]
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
        var exitCode = ExitCode.Ok;
        foreach (var (path, compilation) in CompileAll(options, context))
            exitCode = Math.Max(exitCode, Build(path, compilation, options, context));
        return exitCode;
    }

    /// <summary>Compiles each inventory once. An incomplete base is replaced by those that extend it.</summary>
    /// <exception cref="InputException">One can't be read, or two would overwrite each other's bundle.</exception>
    private static List<(string Path, Compilation Inventory)> CompileAll(BuildOptions options, CliContext context)
    {
        var found = new List<(string Path, Compilation Inventory)>();
        foreach (var path in options.Inventories.DefaultIfEmpty(DiskSpelling.Correct(CommandOptions.DefaultInventory)))
        {
            var input = InventoryInput.Read(path, context);
            var compilation = InventoryCompiler.Compile(input, new CompileOptions { Profile = options.Profile });
            found.AddRange(BaseInventory.Expand(path, compilation, options.Inventories, context));
        }

        var distinct = found.DistinctBy(one => LinkPolicy.NameOf(one.Path)).ToList();
        foreach (var paths in distinct.GroupBy(one => one.Inventory.Topology?.Name, one => one.Path))
        {
            if (paths.Key is not null && paths.Count() > 1)
                throw new InputException(
                    $"{string.Join(" and ", paths)} would write the same bundle, {paths.Key}. Give each its own `name`."
                );
        }

        return distinct;
    }

    private static int Build(string path, Compilation compilation, BuildOptions options, CliContext context)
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
        if (!options.Check)
            return Write(writer, bundle, options, context);

        var secrets = new SecretsArguments(compilation.Topology!, path);
        SecretsInGit.NoteOtherDirectory(secrets, context);
        var checkingSecrets = Task.Run(() =>
            SecretsInGit.IsCommitted(secrets.Directory, path)
                ? SecretsChecker.CheckAgainstInventory(secrets.Topology, new LocalDirectory(secrets.Directory))
                : []
        );
        var changes = writer.Compare(bundle);
        // An equal manifest has this version, and parsing a large one takes time.
        if (!changes.IsUpToDate)
            VersionPin.Check(Target(options, bundle), options.AllowDowngrade);
        var problems = checkingSecrets.GetAwaiter().GetResult();
        if (problems.Count == 0)
            return Check(path, changes, bundle, options, context);
        foreach (var problem in SecretsReport.DescribeProblems(problems))
            context.Out.WriteLine(problem);
        context.Note($"{secrets.Directory} is out of date. Run: {secrets.FormatPrepareCommand(options.Output)}");
        return ExitCode.GateFails;
    }

    private static int Check(
        string path,
        BundleChanges changes,
        Bundle bundle,
        BuildOptions options,
        CliContext context
    )
    {
        foreach (var change in changes.Changes)
            context.Out.WriteLine($"{Word(change.Kind),-8} {Target(options, bundle)}/{change.Path}");
        if (changes.IsUpToDate)
        {
            context.Note($"{Target(options, bundle)} is up to date.");
            return ExitCode.Ok;
        }

        List<string> command = ["consulgen", "build", path];
        if (options.Output != CommandOptions.DefaultOutput)
            command.AddRange("-o", options.Output);
        var advice = "Run";
        if (changes.ListForeignFiles().Count > 0)
        {
            advice = "No build wrote the foreign files. To delete them, run";
            command.Add("--force");
        }

        var count = Quantity.Format(changes.Changes.Length, "file differs", "files differ");
        context.Note($"{Target(options, bundle)} is out of date: {count}. {advice}: {Shell.Line([.. command])}");
        return ExitCode.GateFails;
    }

    private static int Write(BundleWriter writer, Bundle bundle, BuildOptions options, CliContext context)
    {
        VersionPin.Check(Target(options, bundle), options.AllowDowngrade);
        var changes = writer.Write(bundle, options.Force);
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
