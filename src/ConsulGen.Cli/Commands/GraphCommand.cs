using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen graph prod.yml >prod.svg")]
[CommandGroup("Explore")]
[Verb("graph", HelpText = "Draw the topology.")]
internal sealed class GraphOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Choices("svg", "mermaid")]
    [Option("format", Default = "svg", HelpText = "svg for browsers, or mermaid for Markdown on GitHub and GitLab.")]
    public string Format { get; set; } = "svg";
}

internal static class GraphCommand
{
    public static int Run(GraphOptions options, CliContext context)
    {
        if (options.Format is not ("svg" or "mermaid"))
            return context.RefuseFormat(options.Format, "svg", "mermaid");

        if (FindingReport.LoadTopology(options.Inventory, context, context.Error) is not var (_, topology))
            return ExitCode.Usage;

        var diagram = TopologyDiagram.FromTopology(topology);
        context.Out.Write(options.Format == "svg" ? SvgDiagram.Write(diagram) : MermaidDiagram.Write(diagram));
        return ExitCode.Ok;
    }
}
