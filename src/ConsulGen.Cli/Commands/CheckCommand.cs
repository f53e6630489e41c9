using CommandLine;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen check prod.yml")]
[Example("consulgen check prod.yml --base HEAD")]
[Example("consulgen check prod.yml --base HEAD --no-bundle --format markdown")]
[CommandGroup("Check and build")]
[Verb("check", HelpText = "Run lint, build --check and plan, and give one verdict.")]
internal sealed class CheckOptions : PlanningOptions
{
    [Value(
        0,
        MetaName = "INVENTORY",
        HelpText = "Files, directories or patterns. Default: inventory.yml, all inventories below inventories/, and "
            + "those that the bundles name."
    )]
    public IEnumerable<string> Inventories { get; set; } = [];

    [CheckFormatChoices]
    [Option("format", Default = "text", HelpText = "text, markdown, json, sarif, github, gitlab or junit.")]
    public string Format { get; set; } = "text";

    [Option(
        "reports",
        MetaValue = "DIR",
        HelpText = "Also write comment.md, check.json, check.sarif, gitlab.json and junit.xml to DIR."
    )]
    public string? Reports { get; set; }

    [Option("no-bundle", HelpText = "Don't compare the bundles, because you don't commit them.")]
    public bool NoBundle { get; set; }

    [Option("profile", Default = Profile.Default, HelpText = ProfileHelp)]
    public Profile Profile { get; set; }

    [Option("baseline", MetaValue = "FILE", HelpText = "Hide findings of lint that are in this file, except errors.")]
    public string? Baseline { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public bool AllowDowngrade { get; set; }
}

internal sealed class CheckFormatChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => GateFormats.Names;
}

internal static class CheckCommand
{
    private const string UsualPattern = Inventory.UsualDirectory + "/*.yml";

    public static int Run(CheckOptions options, CliContext context)
    {
        if (!GateFormats.Names.Contains(options.Format))
            return context.RefuseFormat(options.Format, GateFormats.Names);
        var reports = options.Reports is { } directory ? ReportDirectory.Prepare(directory) : null;
        options.Complete(context);
        context = context with { CustomFile = options.Baseline };
        context.Progress.Begin("Checking the inventories");
        _ = Task.Run(BundleBuilder.LoadTemplates);

        var git = options.Base is { } revision ? new GitRevision(revision, options.Profile) : null;
        var bundled = options.Inventories.Any() ? null : new BundledInventories(options.Output, git);
        var patterns = bundled is null ? [.. options.Inventories] : ListDefaultPatterns(options, git, bundled, context);
        var gate = new Gate(options, git, context);
        var results = gate.Run(patterns);
        var result = new GateResult([.. results, .. bundled?.ListSkipped(results) ?? []]);

        GateFormats.Write(options.Format, result, context.UseColor(options.Color), context.Out);
        reports?.Write(result);
        return gate.ChooseExitCode(result);
    }

    /// <summary>The usual places and those that bundles name, if they exist before or after the change.</summary>
    /// <exception cref="InputException">There is none.</exception>
    private static List<string> ListDefaultPatterns(
        CheckOptions options,
        GitRevision? git,
        BundledInventories bundled,
        CliContext context
    )
    {
        var patterns = new List<string>();
        var file = DiskSpelling.Correct(InventoryInput.DefaultPath);
        if (Path.Exists(file) || git?.Has(file) is true)
            patterns.Add(file);
        // A pattern without matches expands to itself.
        var matches = git?.Expand(UsualPattern) ?? PathPattern.Expand(UsualPattern);
        if (matches is not [UsualPattern])
            patterns.Add(UsualPattern);

        var earlier = git is null ? [] : new InventorySearch(git, bundled, !options.NoBundle).Run([]);
        var search = new InventorySearch(new WorkTree(context), bundled, !options.NoBundle);
        var found = search.Run(earlier).Concat(earlier.Where(path => !Path.Exists(path)));
        if (search.Skipped.Count > 0)
            context.Note($"Not checked as inventories: {SafeText.Sanitize(HostNames.Short(search.Skipped))}");
        patterns.AddRange(found.Concat(bundled.ListPaths()).Except([file, .. matches]));
        if (patterns.Count > 0)
            return patterns;
        throw new InputException(
            $"This directory has no {file}, and no inventory in {Inventory.UsualDirectory}/. Name an inventory, or "
                + "create one with: consulgen init"
        );
    }
}
