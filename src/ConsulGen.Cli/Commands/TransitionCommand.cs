using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[CommandGroup("Explore")]
[Verb("transition", HelpText = "Split a change that needs several deployments, such as TLS.")]
internal sealed class TransitionOptions : CommandOptions
{
    [TransitionChoices]
    [Value(0, MetaName = "KIND", Required = true, HelpText = "acl, address, ca, gossip-encryption or tls.")]
    public string Kind { get; set; } = "";

    [Value(
        1,
        MetaName = "OLD",
        Required = true,
        HelpText = "The inventory that the cluster runs: a file or a directory."
    )]
    public string Old { get; set; } = "";

    [Value(2, MetaName = "NEW", Default = DefaultInventory, HelpText = "The new inventory. Default: inventory.yml.")]
    public string New { get; set; } = DefaultInventory;

    [Option(
        'o',
        "output",
        Required = true,
        MetaValue = "DIR",
        HelpText = "Directory for the inventories of all phases, and a README.md."
    )]
    public string Output { get; set; } = "";
}

internal sealed class TransitionChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => TransitionCatalog.All.Select(t => t.Name);
}

internal static class TransitionCommand
{
    /// <returns>1 if this change has no transition, or if one of its phases is blocked.</returns>
    public static int Run(TransitionOptions options, CliContext context)
    {
        if (TransitionCatalog.Find(options.Kind) is not { } transition)
            throw new InputException(
                $"Unknown transition \"{options.Kind}\". "
                    + Suggestion.DescribeChoices(options.Kind, [.. TransitionCatalog.All.Select(t => t.Name)])
            );

        var pair = InventoryPair.Compile(options.Old, options.New, context);
        if (pair is not (CompiledInventory old, CompiledInventory { HasErrors: false } next))
        {
            List<Compilation> broken = pair.Old is UnreadableInput ? [pair.Old] : [];
            if (pair.New.HasErrors)
                broken.Add(pair.New);
            new TextFormat(context.UseColor(ColorMode.Auto)).Write(broken, context.Out);
            return broken.Exists(c => c is UnreadableInput) ? ExitCode.Usage : ExitCode.GateFails;
        }

        var outcome = transition.Phases(old, next);
        if ((outcome.Problem ?? DescribeEditedAnchor(outcome.Phases)) is { } problem)
        {
            context.Error.WriteLine("consulgen: " + problem);
            return ExitCode.GateFails;
        }

        var phases = new TransitionFiles(options.Output, next.Topology.Name).Write(transition, outcome.Phases);
        var code = Report(old, phases, context);
        if (code == ExitCode.Ok)
            context.Note($"In this order, copy each phase over {options.Old}, and deploy it.");
        return code;
    }

    /// <summary>The error for a phase that would change an anchor, and so its aliases. Null if none does.</summary>
    private static string? DescribeEditedAnchor(IEnumerable<Phase> phases)
    {
        var span = phases.SelectMany(p => p.Edits.Select(edit => edit.Span).Where(p.Base.IsInAnchor)).FirstOrDefault();
        return span.Exists
            ? $"A phase must change {span.Path}:{span.Line}, which is in a YAML anchor. Write this setting without it."
            : null;
    }

    /// <summary>Prints the verdict of each phase, with its errors and warnings.</summary>
    private static int Report(
        Compilation from,
        IReadOnlyList<(string Path, Compilation Phase)> phases,
        CliContext context
    )
    {
        var code = ExitCode.Ok;
        foreach (var (path, phase) in phases)
        {
            var plan = Planner.CreatePlan(from, phase);
            var verdict = plan?.Verdict ?? Verdict.Blocked;
            context.Out.WriteLine($"{path}  {PlanText.Describe(verdict)}");
            foreach (var error in phase.Findings.Where(f => f.Severity == Severity.Error))
                context.Out.WriteLine(HelpSteps.OnOneLine($"  {error.Rule}: {error.Message} {error.Help}"));
            foreach (var risk in plan?.Risks.Where(r => r.Severity >= Severity.Warning) ?? [])
                context.Out.WriteLine(
                    $"  {risk.Rule}: {phase.WithoutSecrets($"{risk.Message} {HelpSteps.OnOneLine(risk.Help)}")}"
                );
            foreach (var warning in plan?.NewWarnings ?? [])
                context.Out.WriteLine($"  {warning.Rule}: {warning.Message}");
            if (verdict == Verdict.Blocked)
                code = ExitCode.GateFails;
            from = phase;
        }

        return code;
    }
}
