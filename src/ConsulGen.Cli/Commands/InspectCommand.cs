using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen inspect prod.yml --host server1")]
[Example("consulgen inspect --diff old.yml prod.yml")]
[CommandGroup("Build")]
[Verb("inspect", HelpText = "Show each host's settings and where they come from.")]
internal sealed class InspectOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Value(1, MetaName = "OTHER", HelpText = "With --diff: another inventory, or two hosts of INVENTORY.")]
    public IEnumerable<string> DiffArguments { get; set; } = [];

    [Option("host", MetaValue = "NAME", HelpText = "Show only this host, or a range such as web[01:50].")]
    public string? Host { get; set; }

    [Option(
        "diff",
        HelpText = "Show only differences, between two inventories (--diff OLD NEW) or two hosts (INVENTORY --diff "
            + "HOST HOST)."
    )]
    public bool Diff { get; set; }

    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";
}

internal static class InspectCommand
{
    public static int Run(InspectOptions options, CliContext context)
    {
        if (options.Format is not ("text" or "json"))
            return context.RefuseFormat(options.Format, "text", "json");
        return (options.Diff, options.DiffArguments.ToList()) switch
        {
            (false, []) => Show(options, context),
            (false, [var first, ..]) => ReportUsageError(
                $"Unexpected argument \"{first}\". To compare inventories or hosts, use --diff.",
                context
            ),
            (true, [var next]) => CompareInventories(options, next, context),
            (true, [var one, var other]) => CompareHosts(options, one, other, context),
            _ => ReportUsageError("--diff needs two inventories, or one inventory and two of its hosts.", context),
        };
    }

    private static int Show(InspectOptions options, CliContext context)
    {
        if (FindingReport.LoadTopology(options.Inventory, context, lint: false) is not var (compilation, topology))
            return ExitCode.Usage;
        var hosts = HostsOf(topology);
        if (options.Host is { } asked)
        {
            var names = ExpandHostNames(asked, hosts.Count).ToHashSet(StringComparer.Ordinal);
            if (names.FirstOrDefault(n => !hosts.Exists(h => h.Name == n)) is { } missing)
                return Unknown(missing, hosts, context);
            hosts.RemoveAll(h => !names.Contains(h.Name));
        }

        Format(options, compilation).Write(hosts, context.Out);
        return ExitCode.Ok;
    }

    private static int CompareHosts(InspectOptions options, string one, string other, CliContext context)
    {
        if (options.Host is not null)
            return ReportUsageError("--host can't be used when --diff compares two hosts.", context);
        if (FindingReport.LoadTopology(options.Inventory, context, lint: false) is not var (compilation, topology))
            return ExitCode.Usage;
        var hosts = HostsOf(topology);
        var found = new List<Host>();
        foreach (var name in new[] { one, other })
        {
            var same = hosts.FindAll(h => h.Name == name || $"{h.Datacenter}/{h.Name}" == name);
            if (same.Count == 0)
                return Unknown(name, hosts, context);
            if (same.Count > 1)
                return ReportUsageError(
                    $"Several datacenters have a host {name}. Use {same[0].Datacenter}/{name}.",
                    context
                );
            found.Add(same[0]);
        }

        var keys = HostDifference.Compare(found[0], found[1]);
        ImmutableArray<HostDifference> differences = keys.IsEmpty
            ? []
            : [new HostDifference([found[0]], [found[1]], keys)];
        return Write(differences, Format(options, compilation), context);
    }

    private static int CompareInventories(InspectOptions options, string other, CliContext context)
    {
        if (options is { Inventory: "-" } && other == "-")
            return ReportUsageError("Only one of the inventories can come from standard input.", context);
        if (FindingReport.LoadTopology(options.Inventory, context, lint: false) is not var (old, before))
            return ExitCode.Usage;
        if (FindingReport.LoadTopology(other, context, lint: false) is not var (next, after))
            return ExitCode.Usage;
        var hosts = (Old: HostsOf(before), New: HostsOf(after));
        if (options.Host is { } asked)
        {
            var names = ExpandHostNames(asked, hosts.Old.Count + hosts.New.Count).ToHashSet(StringComparer.Ordinal);
            if (names.FirstOrDefault(n => !hosts.Old.Concat(hosts.New).Any(h => h.Name == n)) is { } missing)
                return Unknown(missing, [.. hosts.Old, .. hosts.New], context);
            hosts.Old.RemoveAll(h => !names.Contains(h.Name));
            hosts.New.RemoveAll(h => !names.Contains(h.Name));
        }

        return Write(
            HostDifference.Compare(hosts.Old, hosts.New, new ValueText(old, next)),
            Format(options, old, next),
            context
        );
    }

    private static int Write(ImmutableArray<HostDifference> differences, IHostFormat format, CliContext context)
    {
        format.Write(differences, context.Out);
        if (differences.IsEmpty)
            context.Note("No differences.");
        return ExitCode.Ok;
    }

    private static List<Host> HostsOf(Topology topology) =>
        [.. topology.Datacenters.SelectMany(d => d.Agents.Concat<Host>(d.LoadBalancers))];

    private static IHostFormat Format(InspectOptions options, params ImmutableArray<Compilation> compilations) =>
        options.Format == "json"
            ? new HostJsonFormat(new ValueText(compilations))
            : new HostTextFormat(new ValueText(compilations));

    /// <param name="maxCount">The largest number of names in a range.</param>
    private static IEnumerable<string> ExpandHostNames(string asked, int maxCount) =>
        HostRange.Parse(asked) is { } range
            ? Enumerable.Range(0, (int)Math.Min(range.Count, maxCount + 1L)).Select(i => range[i])
            : [asked];

    private static int Unknown(string name, IEnumerable<Host> hosts, CliContext context)
    {
        var close = Suggestion.For(name, hosts.Select(h => h.Name).Distinct(StringComparer.Ordinal));
        return ReportUsageError(
            $"Unknown host \"{name}\"." + (close is null ? "" : $" Did you mean \"{close}\"?"),
            context
        );
    }

    private static int ReportUsageError(string problem, CliContext context)
    {
        context.Error.WriteLine("consulgen: " + problem);
        return ExitCode.Usage;
    }
}
