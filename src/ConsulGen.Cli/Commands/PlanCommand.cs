using CommandLine;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen plan old.yml prod.yml")]
[Example("consulgen plan --base HEAD prod.yml")]
[CommandGroup("Check and build")]
[Verb("plan", HelpText = "Show what a change does, whether it is safe, and how to apply it.")]
internal sealed class PlanOptions : CommandOptions
{
    [Value(
        0,
        MetaName = "INVENTORY",
        HelpText = "The old inventory, and the new one (default: inventory.yml). With --base, only new ones, or "
            + "patterns such as 'inventories/*.yml'."
    )]
    public IEnumerable<string> Inventories { get; set; } = [];

    [Option("base", MetaValue = "REV", HelpText = "Compare with this Git commit, or with a branch's merge base.")]
    public string? Base { get; set; }

    [PlanFormatChoices]
    [Option("format", Default = "text", HelpText = "text, markdown or json.")]
    public string Format { get; set; } = "text";

    [Option(
        "detailed-exitcode",
        HelpText = "0 no change, 3 a deployment applies it, 4 you must also do something by hand, 1 blocked."
    )]
    public bool DetailedExitCode { get; set; }

    [Option(
        "today",
        MetaValue = "DATE",
        HelpText = "Check on this date, such as 2027-01-31, whether risks are still accepted."
    )]
    public string? Today { get; set; }

    [Option(
        "fail-on",
        Default = Severity.Error,
        HelpText = "Exit with 1 at this severity: error, warning or info. \"Not checked\" counts as a warning."
    )]
    public Severity FailOn { get; set; }

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }
}

internal sealed class PlanFormatChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => PlanCommand.Formats;
}

internal static class PlanCommand
{
    public static readonly ImmutableArray<string> Formats = ["text", "markdown", "json"];

    public static int Run(PlanOptions options, CliContext context)
    {
        if (!Formats.Contains(options.Format))
            return context.RefuseFormat(options.Format, Formats);
        if (options.Today is { } today && !DateOnly.TryParseExact(today, "yyyy-MM-dd", out _))
            throw new InputException($"\"{today}\" is not a date such as 2027-01-31.");
        List<string> paths = [.. options.Inventories];
        var pairs = options.Base is { } revision
            ? InventoryChange.FromGit(revision, paths, context)
            : ReadFiles(paths, context);
        var isList = options.Base is not null && (paths.Count > 1 || paths.Exists(PathPattern.IsPattern));
        isList |= pairs.Count > 1;
        if (isList && options.Format == "json")
            throw new InputException("--format json needs a single inventory.");
        var plans = pairs.ConvertAll(pair => Write(pair, isList, options, context));
        return plans.Contains(null) ? ExitCode.Usage : ChooseExitCode([.. plans.OfType<ChangePlan>()], options);
    }

    private static int ChooseExitCode(List<ChangePlan> plans, PlanOptions options)
    {
        if (plans.Exists(plan => plan.Verdict == Verdict.Blocked || plan.HighestSeverity >= options.FailOn))
            return ExitCode.GateFails;
        if (!options.DetailedExitCode)
            return ExitCode.Ok;
        if (plans.Exists(plan => plan.HasManualTasks))
            return ExitCode.ManualTasks;
        return plans.Exists(plan => plan.Verdict != Verdict.NoChange) ? ExitCode.SafeChange : ExitCode.Ok;
    }

    private static List<InventoryChange> ReadFiles(List<string> paths, CliContext context)
    {
        if (paths.Count is 0 or > 2 || paths is [InventoryInput.DefaultPath])
            throw new InputException(
                "Name the old and the new inventory, or use --base REV. To compare an inventory with the running "
                    + "cluster, run: consulgen apply --check"
            );
        var path = paths.ElementAtOrDefault(1) ?? InventoryInput.DefaultPath;
        var (old, next) = InventoryPair.Compile(paths[0], path, context);
        return [new InventoryChange(path, old, next)];
    }

    /// <param name="isList">Prints the path first, and nothing for an inventory that changes nothing.</param>
    /// <returns>Null if an inventory can't be read.</returns>
    private static ChangePlan? Write(InventoryChange pair, bool isList, PlanOptions options, CliContext context)
    {
        var path = pair.InventoryPath;
        var settings = new PlanSettings
        {
            InventoryPath = path == "-" ? "INVENTORY" : path,
            IsSameFile = options.Base is not null,
            Today = options.Today,
        };
        var plan = pair.New is null
            ? Planner.CreateForDeletion(pair.Old!)
            : Planner.CreatePlan(pair.Old, pair.New, settings);
        plan = plan is null ? null : plan with { Base = pair.Commit, NewerBranch = pair.NewerBranch };
        if (isList && plan is { Verdict: Verdict.NoChange } && PlanText.IsRoutine(plan))
            return plan;
        var color = context.UseColor(options.Color);
        var output = context.Out;
        if (isList)
            output.Write(options.Format == "markdown" ? $"\n# {Markdown.Code(path)}\n\n" : $"\n{path}\n");
        if (plan is null)
        {
            // A comment must not show the text of an inventory as Markdown.
            var unreadable = new[] { pair.Old, pair.New }.OfType<Compilation>().Where(c => c.Topology is null);
            new TextFormat(color).Write([.. unreadable], options.Format == "text" ? output : context.Error);
            if (options.Format == "markdown")
                output.WriteLine("## ⛔ The old or the new inventory can't be read. The job's log says why.");
        }
        else if (options.Format == "json")
            JsonText.Write(output, PlanJson.Create(plan));
        else if (options.Format == "markdown")
            new PlanMarkdownFormat(output).Write(plan);
        else
            new PlanTextFormat(color, output).Write(plan);
        return plan;
    }
}
