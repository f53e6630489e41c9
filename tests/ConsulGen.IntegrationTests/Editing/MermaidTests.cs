namespace ConsulGen.Tests.Editing;

/// <summary>Mermaid parses the README's diagram.</summary>
public sealed class MermaidTests
{
    private static readonly string[] HostileNames =
    [
        "\"]; x[\"y",
        "<b>bold</b>",
        "a --> b",
        "a--b",
        "a-.b",
        "end",
        "direction TB",
        "style a fill:#f00;",
        "%%{init: {'theme':'forest'}}%%",
        "```",
        "#quot; &lt;",
        "日本 😀",
    ];

    [ConditionalFact(Needs.Node)]
    public void mermaid_finds_each_node_and_edge_of_the_examples()
    {
        var examples = Repository.Inventories.Select(name => Repository.PathOf($"inventories/{name}.yml"));
        var cases = Directory.GetFiles(Path.Join(Cases.DirectoryPath, "diagram"), "*.yml");
        var topologies = examples.Concat(cases).Select(path => Inputs.CompileFile(path).Topology);
        var diagrams = topologies.Select(TopologyDiagram.Draw).ToList();

        var charts = Parse(diagrams);

        Assert.Equal(diagrams.Select(d => d.AsSpan().Count("\"]\n")), charts.Select(chart => chart.Labels.Length));
        Assert.Equal(diagrams.Select(d => d.AsSpan().Count("->")), charts.Select(chart => chart.Edges));
    }

    [ConditionalFact(Needs.Node)]
    public void a_hostile_name_is_only_a_label()
    {
        var charts = Parse([.. HostileNames.Select(DrawWithName)]);

        Assert.All(HostileNames, (name, index) =>
        {
            string[] labels = ["clients", "datacenter end", $"group {name}", "servers", $"style\nzone {name}"];
            Assert.Equal(labels, charts[index].Labels.Order(StringComparer.Ordinal));
            Assert.Equal(1, charts[index].Edges);
        });
    }

    private static string DrawWithName(string name)
    {
        var quoted = $"'{name.Replace("'", "''", StringComparison.Ordinal)}'";
        var inventory = $$"""
            consul: { version: 1.21.4 }
            datacenters:
              end:
                servers: { hosts: { style: { address: 10.0.0.1, zone: {{quoted}} } } }
                clients: { groups: { {{quoted}}: { hosts: { web1: { address: 10.0.1.1 } } } } }
            """;
        return TopologyDiagram.Draw(Inputs.Compile(inventory).Topology);
    }

    private static Chart[] Parse(List<string> diagrams)
    {
        var ran = Run.Program(
            "node",
            [Repository.PathOf("tests/node/mermaid.cjs"), TestRequirements.NodeModules],
            JsonSerializer.Serialize(diagrams)
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        return JsonSerializer.Deserialize<Chart[]>(ran.Out, JsonSerializerOptions.Web)!;
    }

    private readonly record struct Chart(string[] Labels, int Edges);
}
