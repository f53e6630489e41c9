using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen graph prod.yml >prod.svg")]
[CommandGroup("Explore")]
[Verb("graph", HelpText = "Draw the topology.")]
internal sealed class GraphOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [GraphFormatChoices]
    [Option("format", Default = "svg", HelpText = "svg for browsers, or mermaid for Markdown on GitHub and GitLab.")]
    public string Format { get; set; } = "svg";
}

internal sealed class GraphFormatChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => GraphCommand.Formats;
}

internal static class GraphCommand
{
    private static readonly (string Name, Func<TopologyDiagram, string> Write)[] All =
    [
        ("svg", SvgDiagram.Write),
        ("mermaid", MermaidDiagram.Write),
    ];

    public static IEnumerable<string> Formats => All.Select(f => f.Name);

    public static int Run(GraphOptions options, CliContext context)
    {
        if (Array.Find(All, f => f.Name == options.Format).Write is not { } write)
        {
            return context.RefuseFormat(options.Format, Formats);
        }

        if (FindingReport.LoadTopology(options.Inventory, context, context.Error) is not var (_, topology))
            return ExitCode.Usage;

        context.Out.Write(write(TopologyDiagram.FromTopology(topology)));
        return ExitCode.Ok;
    }
}
