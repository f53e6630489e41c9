using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen graph prod.yml >prod.svg")]
[Example("consulgen graph prod.yml --html >prod.html")]
[CommandGroup("Build")]
[Verb("graph", HelpText = "Draw the topology.")]
internal sealed class GraphOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [GraphFormatChoices]
    [Option(
        "format",
        Default = "svg",
        HelpText = "svg for browsers, mermaid for Markdown on GitHub and GitLab, or dot for Graphviz."
    )]
    public string Format { get; set; } = "svg";

    [Option("html", HelpText = "Write an HTML page with the diagram, the findings and the settings of every host.")]
    public bool Html { get; set; }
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
        ("dot", DotDiagram.Write),
    ];

    public static IEnumerable<string> Formats => All.Select(f => f.Name);

    public static int Run(GraphOptions options, CliContext context)
    {
        if (Array.Find(All, f => f.Name == options.Format).Write is not { } write)
        {
            return context.RefuseFormat(options.Format, Formats);
        }

        if (options is { Html: true, Format: not "svg" })
        {
            context.Error.WriteLine("consulgen: --html and --format can't be used together.");
            return ExitCode.Usage;
        }

        if (FindingReport.LoadTopology(options.Inventory, context, context.Error) is not var (compilation, topology))
            return ExitCode.Usage;

        if (options.Html)
            TopologyPage.Write(compilation, topology, context.Out);
        else
            context.Out.Write(write(TopologyDiagram.FromTopology(topology)));
        return ExitCode.Ok;
    }
}
