using CommandLine;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen plan old.yml prod.yml")]
[Example("consulgen plan --base HEAD prod.yml")]
[CommandGroup("Check and build")]
[Verb("plan", HelpText = "Show what a change does, whether it is safe, and how to apply it.")]
internal sealed class PlanOptions : PlanningOptions
{
    [Value(
        0,
        MetaName = "INVENTORY",
        HelpText = "The old inventory, and the new one (default: inventory.yml). With --base, only new ones, or "
            + "patterns such as 'inventories/*.yml'."
    )]
    public IEnumerable<string> Inventories { get; set; } = [];

    [PlanFormatChoices]
    [Option("format", Default = "text", HelpText = "text, markdown or json.")]
    public string Format { get; set; } = "text";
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
        var settings = options.ToSettings(context);
        _ = Task.Run(BundleBuilder.LoadTemplates);
        List<string> paths = [.. options.Inventories];
        var git = options.Base is { } revision ? new GitRevision(context.Git, revision) : null;
        var pairs = git is null
            ? ReadFiles(paths, context)
            : InventoryChange.FromGit(git, paths, options.Output, context);
        var isList = options.Base is not null && (paths.Count > 1 || paths.Exists(PathPattern.IsPattern));
        isList |= pairs.Count > 1;
        if (isList && options.Format == "json")
            throw new InputException("--format json needs a single inventory.");
        var skipped = git is null ? [] : new SkippedClusters(git, pairs, options.Output).Find(paths);
        foreach (var problem in skipped.Values)
            WriteSkippedCluster(problem, options, context);
        pairs.RemoveAll(pair => SkippedClusters.IsAmong(pair, skipped));
        var review = new ChangeReview(settings, git);
        var plans = new List<ChangePlan?>();
        foreach (var pair in pairs)
        {
            plans.Add(review.CreatePlan(pair, review.FindBundle(pair), changedPaths: null));
            Write(plans[^1], pair, isList, options, context);
        }

        if (plans.Contains(null))
            return ExitCode.Usage;
        return skipped.Count > 0 ? ExitCode.GateFails : review.ChooseExitCode([.. plans.OfType<ChangePlan>()]);
    }

    private static List<InventoryChange> ReadFiles(List<string> paths, CliContext context)
    {
        var hasDefault = File.Exists(InventoryInput.DefaultPath);
        var lacksNew = paths is [InventoryInput.DefaultPath] || (paths.Count == 1 && !hasDefault);
        if (paths.Count is 0 or > 2 || lacksNew)
        {
            var command = Shell.Line(["consulgen", "plan", "--base", "HEAD", .. paths.Where(path => path != "-")]);
            throw new InputException(
                $"Name the old and the new inventory. To compare with your last commit, run `{command}`. To compare "
                    + "with the running cluster, use `consulgen apply --check`."
            );
        }

        var path = paths.ElementAtOrDefault(1) ?? InventoryInput.DefaultPath;
        var (old, next) = InventoryPair.Compile(paths[0], path, context);
        return [new InventoryChange(path, old, next)];
    }

    private static void WriteSkippedCluster(GateProblem problem, PlanOptions options, CliContext context)
    {
        var title = problem.Decision.Heading;
        var text = SafeText.Sanitize($"{problem.Message} {problem.Help}");
        if (options.Format == "markdown")
            context.Out.Write($"\n## ⛔ {title}\n\n{Markdown.Sentence(text)}\n");
        else
            (options.Format == "json" ? context.Error : context.Out).Write($"{title}\n  {text}\n");
    }

    /// <param name="plan">Null if an inventory can't be read.</param>
    /// <param name="isList">Prints the path first, and nothing for an inventory that changes nothing.</param>
    private static void Write(
        ChangePlan? plan,
        InventoryChange pair,
        bool isList,
        PlanOptions options,
        CliContext context
    )
    {
        var path = pair.InventoryPath;
        if (isList && plan is { Verdict: Verdict.NoChange } && PlanText.IsRoutine(plan))
            return;
        var color = context.UseColor(options.Color);
        var output = context.Out;
        if (isList)
            output.Write(options.Format == "markdown" ? $"\n# {Markdown.Code(path)}\n\n" : $"\n{path}\n");
        if (plan is null)
        {
            // A comment must not show the text of an inventory as Markdown.
            var unreadable = new[] { pair.Old, pair.New }.OfType<UnreadableInput>();
            new TextFormat(color).Write([.. unreadable], options.Format == "text" ? output : context.Error);
            if (options.Format == "markdown")
                output.WriteLine("## ⛔ The old or the new inventory can't be read. The job's log says why.");
        }
        else if (options.Format == "json")
            JsonText.Write(output, PlanJson.Create(plan));
        else if (options.Format == "markdown")
            PlanMarkdownFormat.Write(plan, output);
        else
            new PlanTextFormat(color, output).Write(plan);
    }
}
