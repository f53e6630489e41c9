using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen simulate prod.yml")]
[Example("consulgen simulate prod.yml --fail node=server1")]
[CommandGroup("Explore")]
[Verb("simulate", HelpText = "Show which failures the cluster survives.")]
internal sealed class SimulateOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option(
        "fail",
        MetaValue = "WHAT",
        HelpText = "Simulate this failure: node=a,b, machine=10.0.0.1, zone=x or datacenter=dc2. Can be repeated."
    )]
    public IEnumerable<string> Fail { get; set; } = [];

    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";
}

internal static class SimulateCommand
{
    /// <returns>1 if a datacenter loses its quorum, unless all of it fails.</returns>
    public static int Run(SimulateOptions options, CliContext context)
    {
        if (options.Format is not ("text" or "json"))
            return context.RefuseFormat(options.Format, "text", "json");
        // --fail takes all arguments after it, so the last one can be the inventory.
        var (inventory, asked) = (options.Inventory, options.Fail.ToList());
        if (inventory == CommandOptions.DefaultInventory && asked is [_, .., var last] && Failure.Parse(last) is null)
            (inventory, asked) = (last, asked[..^1]);
        if (FindingReport.LoadTopology(inventory, context) is not var (_, topology))
            return ExitCode.Usage;
        if (topology.Pools.FirstOrDefault(p => p.IsServer) is { } pool)
            throw new InputException($"The servers of {pool.Datacenter} are a pool, so their machines aren't known.");

        var failures = asked.Select(f => (Text: f, Failure: Failure.Parse(f))).ToList();
        if (
            failures.Select(f => Problem(f.Text, f.Failure, topology)).FirstOrDefault(p => p is not null) is { } problem
        )
        {
            context.Error.WriteLine("consulgen: " + problem);
            return ExitCode.Usage;
        }

        ISimulationFormat format = options.Format == "json" ? new SimulationJsonFormat() : new SimulationTextFormat();
        if (failures.Count == 0)
        {
            format.Write(SmallestFailures.Find(topology), context.Out);
            return ExitCode.Ok;
        }

        var outcomes = FailureOutcome.Simulate(topology, [.. failures.Select(f => f.Failure).OfType<Failure>()]);
        format.Write(outcomes, context.Out);
        return outcomes.Any(o => o is { IsGone: false, Servers: { Voters: > 0, HasQuorum: false } })
            ? ExitCode.GateFails
            : ExitCode.Ok;
    }

    private static string? Problem(string text, Failure? failure, Topology topology)
    {
        if (failure is null)
            return $"Can't read --fail \"{text}\". Use node=a,b, machine=10.0.0.1, zone=x or datacenter=dc2.";
        if (failure.Unknown(topology).FirstOrDefault() is not { } unknown)
            return null;
        var close = Suggestion.For(unknown, failure.KnownNames(topology));
        return $"Unknown {failure.Kind} \"{unknown}\"." + (close is null ? "" : $" Did you mean \"{close}\"?");
    }
}
