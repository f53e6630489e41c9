using CommandLine;
using ConsulGen.Core.Formats;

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

    [Option("base", MetaValue = "REV", HelpText = "Read the old inventory from this Git revision.")]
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

    /// <param name="Old">Null for a new inventory.</param>
    /// <param name="New">Null for a deleted one.</param>
    private sealed record Pair(string Path, Compilation? Old, Compilation? New, string? Commit = null);

    public static int Run(PlanOptions options, CliContext context)
    {
        if (!Formats.Contains(options.Format))
            return context.RefuseFormat(options.Format, Formats);
        if (options.Today is { } today && !DateOnly.TryParseExact(today, "yyyy-MM-dd", out _))
            throw new InputException($"\"{today}\" is not a date such as 2027-01-31.");
        List<string> paths = [.. options.Inventories];
        var pairs = options.Base is { } revision ? ReadFromGit(revision, paths, context) : ReadFiles(paths, context);
        var isList = options.Base is not null && (paths.Count > 1 || paths.Exists(GitRevision.IsPattern));
        isList |= pairs.Count > 1;
        if (isList && options.Format == "json")
            throw new InputException("--format json needs a single inventory.");
        var verdicts = pairs.ConvertAll(pair => Write(pair, isList, options, context));
        if (verdicts.Contains(null))
            return ExitCode.Usage;
        return verdicts.Max() switch
        {
            Verdict.Blocked => ExitCode.GateFails,
            Verdict.ManualTasks when options.DetailedExitCode => ExitCode.ManualTasks,
            Verdict.Safe when options.DetailedExitCode => ExitCode.SafeChange,
            _ => ExitCode.Ok,
        };
    }

    private static List<Pair> ReadFiles(List<string> paths, CliContext context)
    {
        if (paths.Count is 0 or > 2 || paths is [InventoryInput.DefaultPath])
            throw new InputException(
                "Name the old and the new inventory, or use --base REV. To compare an inventory with the running "
                    + "cluster, run: consulgen apply --check"
            );
        var path = paths.ElementAtOrDefault(1) ?? InventoryInput.DefaultPath;
        var (old, next) = InventoryPair.Compile(paths[0], path, context);
        return [new Pair(path, old, next)];
    }

    private static List<Pair> ReadFromGit(string revision, List<string> patterns, CliContext context)
    {
        var git = new GitRevision(revision);
        var pairs = new List<Pair>();
        if (patterns.Exists(pattern => pattern is "" or "-"))
            throw new InputException("--base needs the path of an inventory.");
        var paths = patterns
            .DefaultIfEmpty(InventoryInput.DefaultPath)
            .SelectMany(pattern => git.Expand(Path.TrimEndingDirectorySeparator(pattern)).DefaultIfEmpty(pattern))
            .ToList();
        foreach (var path in paths)
        {
            if (!Path.Exists(path) && git.Compile(path) is { } old)
            {
                // A deleted base is no deleted cluster.
                if (!old.IsIncomplete || old.Topology!.Hosts.Any())
                    pairs.Add(new Pair(path, old, null));
                continue;
            }

            var compilation = InventoryCompiler.Compile(InventoryInput.Read(path, context));
            foreach (var found in BaseInventory.Expand(path, compilation, paths, context))
                pairs.Add(new Pair(found.Path, git.Compile(found.Path), found.Inventory, git.Abbreviate(path)));
        }

        pairs = [.. pairs.DistinctBy(pair => Path.GetFullPath(pair.Path))];

        // A moved file is still the same cluster.
        foreach (var added in pairs.FindAll(p => p.Old is null))
            if (pairs.Find(p => p.New is null && p.Old!.Topology?.Name == added.New!.Topology?.Name) is { } deleted)
            {
                pairs[pairs.IndexOf(added)] = added with { Old = deleted.Old };
                pairs.Remove(deleted);
            }

        return pairs;
    }

    /// <param name="isList">Prints the path first, and nothing for an inventory that changes nothing.</param>
    /// <returns>Null if an inventory can't be read.</returns>
    private static Verdict? Write(Pair pair, bool isList, PlanOptions options, CliContext context)
    {
        var settings = new PlanSettings
        {
            InventoryPath = pair.Path == "-" ? "INVENTORY" : pair.Path,
            IsSameFile = options.Base is not null,
            Today = options.Today,
        };
        var plan = pair.New is null
            ? Planner.CreateForDeletion(pair.Old!)
            : Planner.CreatePlan(pair.Old, pair.New, settings);
        plan = plan is null ? null : plan with { Base = pair.Commit };
        if (isList && plan is { Verdict: Verdict.NoChange, NewWarnings.IsEmpty: true })
            return plan.Verdict;
        var color = context.UseColor(options.Color);
        var output = context.Out;
        if (isList)
            output.Write(options.Format == "markdown" ? $"\n# {Markdown.Code(pair.Path)}\n\n" : $"\n{pair.Path}\n");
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
        return plan?.Verdict;
    }
}
