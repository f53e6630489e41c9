using CommandLine;
using ConsulGen.Core.Bundles;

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
    public static int Run(CheckOptions options, CliContext context)
    {
        if (!GateFormats.Names.Contains(options.Format))
            return context.RefuseFormat(options.Format, GateFormats.Names);
        var reports = options.Reports is { } directory ? ReportDirectory.Prepare(directory) : null;
        var settings = options.ToSettings(context) with
        {
            Profile = options.Profile,
            Baseline = options.Baseline,
            ComparesBundles = !options.NoBundle,
            AllowsDowngrade = options.AllowDowngrade,
        };
        context = context with { CustomFile = options.Baseline };
        context.Progress.Begin("Checking the inventories");
        _ = Task.Run(BundleBuilder.LoadTemplates);

        var gate = new Gate(settings, context);
        var result = gate.Run([.. options.Inventories]);

        GateFormats.Write(options.Format, result, context.UseColor(options.Color), context.Out);
        reports?.Write(result);
        return gate.ChooseExitCode(result);
    }
}
