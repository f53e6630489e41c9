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

        var failures = asked.ConvertAll(text => ReadFailure(text, topology));

        ISimulationFormat format = options.Format == "json" ? new SimulationJsonFormat() : new SimulationTextFormat();
        if (failures.Count == 0)
        {
            format.Write(SmallestFailures.Find(topology), context.Out);
            return ExitCode.Ok;
        }

        var outcomes = FailureOutcome.Simulate(topology, failures);
        format.Write(outcomes, context.Out);
        return outcomes.Any(o => o is { IsGone: false, Servers: { Voters: > 0, HasQuorum: false } })
            ? ExitCode.GateFails
            : ExitCode.Ok;
    }

    private static Failure ReadFailure(string text, Topology topology)
    {
        if (Failure.Parse(text) is not { } failure)
            throw new InputException(
                $"Can't read --fail \"{text}\". Use node=a,b, machine=10.0.0.1, zone=x or datacenter=dc2."
            );
        if (failure.Names.Except(failure.KnownNames(topology)).FirstOrDefault() is not { } unknown)
            return failure;
        var close = Suggestion.For(unknown, failure.KnownNames(topology));
        var help = close is null ? "" : $" Did you mean \"{close}\"?";
        throw new InputException($"Unknown {failure.Kind} \"{unknown}\".{help}");
    }
}
