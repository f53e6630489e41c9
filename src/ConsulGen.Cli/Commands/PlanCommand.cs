using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen plan old.yml prod.yml")]
[Example("git show HEAD:prod.yml | consulgen plan - prod.yml")]
[CommandGroup("Change a running cluster")]
[Verb("plan", HelpText = "Show what a change does, whether it is safe, and the steps.")]
internal sealed class PlanOptions : CommandOptions
{
    [Value(
        0,
        MetaName = "OLD",
        Required = true,
        HelpText = "The inventory that the cluster runs: a file, a directory, or - for standard input."
    )]
    public string Old { get; set; } = "";

    [Value(1, MetaName = "NEW", Default = DefaultInventory, HelpText = "The new inventory. Default: inventory.yml.")]
    public string New { get; set; } = DefaultInventory;

    [PlanFormatChoices]
    [Option("format", Default = "text", HelpText = "text, json, markdown, or ansible: a playbook for the new bundle.")]
    public string Format { get; set; } = "text";

    [Option("verbose", HelpText = "Print every command, even if a step has hundreds that are alike.")]
    public bool Verbose { get; set; }

    [Option(
        "detailed-exitcode",
        HelpText = "0 no change, 3 safe in any order, 4 safe if you follow the steps, 1 blocked."
    )]
    public bool DetailedExitCode { get; set; }

    [Option(
        "cluster-state",
        Separator = ',',
        MetaValue = "DIR",
        HelpText = "Directory with the state that the bundle's capture.sh saved. One per datacenter."
    )]
    public IEnumerable<string> ClusterState { get; set; } = [];

    [Option(
        "today",
        MetaValue = "DATE",
        HelpText = "Check on this date, such as 2027-01-31, whether risks are still accepted."
    )]
    public string? Today { get; set; }

    [Option("color", Default = ColorMode.Auto, HelpText = ColorHelp)]
    public ColorMode Color { get; set; }
}

internal sealed class PlanFormatChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => PlanFormats.Names;
}

internal static class PlanCommand
{
    public static int Run(PlanOptions options, CliContext context)
    {
        var color = FindingReport.UseColor(options.Color, context);
        if (PlanFormats.Find(options.Format, new(color, options.Verbose)) is not { } format)
            return context.RefuseFormat(options.Format, PlanFormats.Names);
        if (
            options.Today is not null
            && !DateOnly.TryParseExact(
                options.Today,
                "yyyy-MM-dd",
                CultureInfo.InvariantCulture,
                DateTimeStyles.None,
                out _
            )
        )
        {
            context.Error.WriteLine($"consulgen: \"{options.Today}\" is not a date such as 2027-01-31.");
            return ExitCode.Usage;
        }

        if (InventoryPair.Compile(options.Old, options.New, context) is not var (old, next))
            return ExitCode.Usage;
        if (
            options.ClusterState.Where(f => f.Length > 0).ToList() is { Count: > 0 } directories
            && old.Topology is { } declared
        )
        {
            var live = CaptureInput.In(directories);
            var start = RunningCluster.Create(declared, live.Members, live.Rafts, live.Agents);
            if (!Report(start, context.Error))
                return ExitCode.GateFails;
            old = old.With(start.Topology);
        }

        if (Planner.CreatePlan(old, next, options.Today) is not { } plan)
        {
            new TextFormat(color).Write([.. new[] { old, next }.Where(c => c.Topology is null)], context.Out);
            return ExitCode.Usage;
        }

        format.Write(plan, old, next, context.Out);
        return Code(plan.Verdict, options.DetailedExitCode);
    }

    /// <summary>Writes to standard error, because a program may read the plan.</summary>
    /// <returns>False if the plan can't start from this state.</returns>
    private static bool Report(RunningCluster start, TextWriter error)
    {
        foreach (var difference in start.TakenUp)
            error.WriteLine("cluster: " + DriftFormats.Line(difference));
        if (start.InTheWay.IsEmpty)
            return true;
        error.WriteLine("consulgen: The plan can't start from this cluster. Fix this first:");
        foreach (var (difference, help) in start.InTheWay)
        {
            error.WriteLine("  " + DriftFormats.Line(difference));
            error.WriteLine("    help: " + help);
        }

        return false;
    }

    private static int Code(Verdict verdict, bool detailed) =>
        verdict switch
        {
            Verdict.Blocked => ExitCode.GateFails,
            Verdict.SafeInOrder when detailed => ExitCode.SafeInOrder,
            Verdict.Safe when detailed => ExitCode.SafeChange,
            _ => ExitCode.Ok,
        };
}
