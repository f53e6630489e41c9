namespace ConsulGen.Core;

/// <summary>
/// Writes the diagram as a Mermaid flowchart. If an arrow has more than two ends, its ports are a node of their own.
/// </summary>
public static class MermaidDiagram
{
    private const string Ports = "ports";

    /// <summary>Colors that are readable on light and dark backgrounds.</summary>
    private static readonly ImmutableArray<(string Name, string Style)> Classes =
    [
        ("server", "fill:#ddf4ff,stroke:#0969da,color:#1f2328"),
        ("client", "fill:#dafbe1,stroke:#1a7f37,color:#1f2328"),
        ("balancer", "fill:#fbefff,stroke:#8250df,color:#1f2328"),
        ("prometheus", "fill:#fff1e5,stroke:#bc4c00,color:#1f2328"),
        ("elsewhere", "fill:#f6f8fa,stroke:#59636e,color:#1f2328,stroke-dasharray:4"),
        (Ports, "fill:#f6f8fa,stroke:#d1d9e0,color:#1f2328"),
    ];

    public static string Write(TopologyDiagram diagram)
    {
        var chart = new MermaidFlowchart("TB");
        foreach (var datacenter in diagram.Datacenters)
            Write(datacenter, chart);
        if (diagram.Prometheus is { } prometheus)
            Write(prometheus, chart);
        foreach (var flow in diagram.Flows)
            WriteJunction(flow, chart);
        foreach (var flow in diagram.AllFlows)
            WriteArrows(flow, chart);
        var used = diagram.Nodes.Select(n => NodeStyle(n.Kind).Class).ToHashSet(StringComparer.Ordinal);
        if (diagram.AllFlows.Any(f => !f.IsSingle) || diagram.Datacenters.Any(d => !d.Notes.IsEmpty))
            used.Add(Ports);
        foreach (var (name, style) in Classes)
            if (used.Contains(name))
                chart.Class(name, style);
        return chart.ToString();
    }

    private static void Write(DatacenterBox datacenter, MermaidFlowchart chart)
    {
        chart.Open(datacenter.Id, datacenter.Title);
        if (!datacenter.Notes.IsEmpty)
            chart.Node(datacenter.Id + "notes", MermaidShape.Rectangle, Ports, datacenter.Notes);
        foreach (var zone in datacenter.Zones)
        {
            if (zone.Name is not null)
                chart.Open(zone.Id, "zone " + zone.Name);
            foreach (var node in zone.Servers.Concat(zone.Clients))
                Write(node, chart);
            if (zone.Name is not null)
                chart.Close();
        }

        foreach (var node in datacenter.LoadBalancers)
            Write(node, chart);
        foreach (var flow in datacenter.Flows)
            WriteJunction(flow, chart);
        chart.Close();
    }

    private static void Write(DiagramNode node, MermaidFlowchart chart)
    {
        var (shape, kind) = NodeStyle(node.Kind);
        chart.Node(node.Id, shape, kind, node.Lines.Prepend(node.Title));
    }

    internal static (MermaidShape Shape, string Class) NodeStyle(NodeKind kind) =>
        kind switch
        {
            NodeKind.Server => (MermaidShape.Rectangle, "server"),
            NodeKind.Client => (MermaidShape.Rounded, "client"),
            NodeKind.LoadBalancer => (MermaidShape.Hexagon, "balancer"),
            NodeKind.Prometheus => (MermaidShape.Cylinder, "prometheus"),
            _ => (MermaidShape.Rectangle, "elsewhere"),
        };

    private static void WriteJunction(Flow flow, MermaidFlowchart chart)
    {
        if (!flow.IsSingle)
            chart.Node(flow.Id, MermaidShape.Stadium, Ports, flow.Label);
    }

    private static void WriteArrows(Flow flow, MermaidFlowchart chart)
    {
        if (flow.IsSingle)
        {
            chart.Arrow(flow.From[0], flow.IsMesh ? flow.From[1] : flow.To[0], flow.IsMesh, label: flow.Label);
            return;
        }

        foreach (var from in flow.From)
            chart.Arrow(from, flow.Id, flow.IsMesh, hasHead: false);
        foreach (var to in flow.To)
            chart.Arrow(flow.Id, to);
    }
}
