using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the diagram as an SVG image. Datacenters are in as many rows as make it about as wide as a screen, with the
/// WAN above each row and Prometheus at the bottom.
/// </summary>
public static class SvgDiagram
{
    public static string Write(TopologyDiagram diagram) =>
        new SvgSheet(diagram, NodeBox.CommonWidth(diagram.Nodes)).Draw();
}

/// <summary>The layout of the whole drawing.</summary>
internal sealed class SvgSheet
{
    private const int Margin = 20;
    private const int Gap = 28;
    private const int NameHeight = 30;
    private const int NameSize = 16;
    private const int WidestName = 500;
    private const int LanePitch = 28;
    private const int LineHeight = 14;
    private const int GutterPitch = 10;
    private const int WidestLabel = 230;

    private readonly TopologyDiagram _diagram;
    private readonly List<(DatacenterBox Box, DatacenterDrawing Drawing)> _datacenters;
    private readonly Dictionary<string, Flow> _scrapes;
    private readonly List<Flow> _pools;
    private readonly NodeBox? _prometheus;
    private readonly int _perRow;

    public SvgSheet(TopologyDiagram diagram, int nodeWidth)
    {
        _diagram = diagram;
        _scrapes = diagram.Flows.Where(f => f.Kind == FlowKind.Scrape).ToDictionary(f => f.To[0]);
        _datacenters =
        [
            .. diagram.Datacenters.Select(d =>
                (d, new DatacenterDrawing(d, nodeWidth, _scrapes.GetValueOrDefault(d.Id)))
            ),
        ];
        _pools = [.. diagram.Flows.Where(f => f.Kind == FlowKind.Wan)];
        _prometheus = diagram.Prometheus is { } node ? new NodeBox(node, nodeWidth) : null;
        // As close to 16:10 as possible.
        _perRow = Enumerable
            .Range(1, Math.Max(1, _datacenters.Count))
            .MinBy(n => Math.Abs(Math.Log(SizeWith(n).Width / 1.6 / SizeWith(n).Height)));
    }

    private bool HasSeveralRows => _datacenters.Count > _perRow;

    private int LeftGutter => HasSeveralRows && _pools.Count > 0 ? (_pools.Count * GutterPitch) + 8 : 0;

    private int RightGutter => HasSeveralRows && _scrapes.Count > 0 ? Margin : 0;

    public string Draw()
    {
        var shelves = Arrange(out var size);
        using var svg = new SvgDocument(
            "consulgen",
            size.Width,
            size.Height,
            "Consul topology " + _diagram.Name,
            SvgStyle.Sheet
        );
        svg.Rectangle("ground", 0, 0, size.Width, size.Height);
        var name = TextWidth.Fit(_diagram.Name, size.Width - (2 * Margin), NameSize, bold: true);
        svg.Text("title", Margin, Margin + NameSize - 2, name, name == _diagram.Name ? null : _diagram.Name);
        foreach (var (i, (_, drawing)) in _datacenters.Index())
            drawing.Draw(svg, shelves[i / _perRow].Areas[i % _perRow]);
        DrawWan(svg, shelves, size);
        DrawPrometheus(svg, shelves, size);
        return svg.Close();
    }

    /// <summary>Arranges the datacenters. Those in a row have the same height.</summary>
    private List<DatacenterRow> Arrange(out Area size)
    {
        var shelves = new List<DatacenterRow>();
        var y = Margin + NameHeight;
        var right = (2 * Margin) + Math.Min(WidestName, TextWidth.Measure(_diagram.Name, NameSize, bold: true));
        foreach (var shelf in _datacenters.Chunk(_perRow))
        {
            var top = y;
            y += WanHeight;
            var height = shelf.Max(d => d.Drawing.Height);
            var areas = new List<Area>();
            var x = Margin + LeftGutter;
            foreach (var (_, drawing) in shelf)
            {
                areas.Add(new Area(x, y, drawing.Width, height));
                x += drawing.Width + Gap;
            }

            right = Math.Max(right, x - Gap + RightGutter + Margin);
            y += height + ScrapeHeight;
            shelves.Add(new DatacenterRow(top, areas, y - ScrapeHeight));
            y += Gap;
        }

        if (_prometheus is not null)
            y += _prometheus.Height + (_scrapes.Count > 0 ? 0 : Gap);
        size = new Area(0, 0, right, y + Margin - (_prometheus is null ? Gap : 0));
        return shelves;
    }

    private int WanHeight => _pools.Count == 0 ? 0 : (_pools.Count * LanePitch) + 10;

    private int ScrapeHeight => _scrapes.Count == 0 ? 0 : (_scrapes.Values.Max(f => f.Label.Length) * LineHeight) + 30;

    private Area SizeWith(int perShelf)
    {
        var shelves = _datacenters.Chunk(perShelf).ToList();
        return new Area(
            0,
            0,
            shelves.Select(s => s.Sum(d => d.Drawing.Width + Gap)).DefaultIfEmpty(1).Max(),
            shelves.Sum(s => s.Max(d => d.Drawing.Height) + WanHeight + ScrapeHeight + Gap) + 1
        );
    }

    private void DrawWan(SvgDocument svg, List<DatacenterRow> shelves, Area size)
    {
        var buses = new List<(FlowLine Bus, bool IsFirst)>();
        foreach (var (number, pool) in _pools.Index())
        {
            var members = pool.From.ToHashSet();
            var on = shelves
                .Select(
                    (shelf, i) =>
                        (
                            Y: shelf.Top + ((number + 1) * LanePitch) - 6,
                            Areas: shelf
                                .Areas.Where((_, at) => members.Contains(_datacenters[(i * _perRow) + at].Box.Id))
                                .ToList()
                        )
                )
                .Where(s => s.Areas.Count > 0)
                .ToList();
            var gutter = Margin + (number * GutterPitch);
            foreach (var (i, (y, areas)) in on.Index())
                buses.Add(
                    (
                        new FlowLine(
                            pool,
                            y,
                            [.. areas.Select(a => new Stem(a.Middle + (number * 16), a.Y, HasHead: true))]
                        )
                        {
                            // Connects the rows along the left side.
                            Feeds = on.Count == 1 ? [] : [new Feed(gutter, on[Math.Max(0, i - 1)].Y, gutter)],
                        },
                        i == 0
                    )
                );
        }

        foreach (var (bus, _) in buses)
            bus.Draw(svg);
        var verticals = buses.SelectMany(b => b.Bus.Verticals).ToList();
        foreach (var (bus, isFirst) in buses)
            if (isFirst)
                bus.DrawLabel(svg, "ground", verticals, size);
    }

    private void DrawPrometheus(SvgDocument svg, List<DatacenterRow> shelves, Area size)
    {
        if (_prometheus is null)
            return;
        var place = new Area(
            (size.Width - _prometheus.Width) / 2,
            size.Height - Margin - _prometheus.Height,
            _prometheus.Width,
            _prometheus.Height
        );
        var gutter = size.Width - Margin;
        var last = shelves.Count - 1;
        for (var i = 0; i <= last; i++)
        {
            var lane = shelves[i].Bottom + ScrapeHeight - 10;
            var ends = new List<(Stem Stem, Flow Flow)>();
            foreach (var (at, area) in shelves[i].Areas.Index())
                if (_scrapes.GetValueOrDefault(_datacenters[(i * _perRow) + at].Box.Id) is { } flow)
                    ends.Add((new Stem(area.Middle, area.Bottom, HasHead: true), flow));
            if (_scrapes.Values.FirstOrDefault() is not { } any || (ends.Count == 0 && i < last))
                continue;
            var stems = ends.Select(e => e.Stem).ToList();
            if (i == last)
                stems.Add(new Stem(place.Middle, place.Y, HasHead: false));
            var next = i == last ? lane : shelves[last].Bottom + ScrapeHeight - 10;
            new FlowLine(any, lane, [.. stems]) { Feeds = last == 0 ? [] : [new Feed(gutter, next, gutter)] }.Draw(svg);
            foreach (var (stem, flow) in ends)
                foreach (var (number, line) in flow.Label.Index())
                {
                    var text = TextWidth.Fit(line, WidestLabel, FlowLine.LabelSize);
                    svg.Text("label", stem.X + 8, stem.End + 18 + (number * LineHeight), text,
                        text == line ? null : line);
                }
        }

        _prometheus.Draw(svg, place.X, place.Y, place.Height);
    }

    /// <param name="Top">Above the WAN connections.</param>
    /// <param name="Bottom">Below the datacenters.</param>
    private sealed record DatacenterRow(int Top, List<Area> Areas, int Bottom);
}

/// <summary>
/// Colors for light and dark backgrounds. They aren't CSS variables, because converters to PNG and PDF don't support
/// these.
/// </summary>
internal static class SvgStyle
{
    public const string Sheet = """
        .consulgen text { font-family: "Segoe UI", "Helvetica Neue", Helvetica, Arial, "DejaVu Sans", sans-serif; }
        .consulgen text { font-size: 11px; fill: #1f2328; }
        .consulgen .title { font-size: 16px; font-weight: bold; }
        .consulgen .caption { font-size: 14px; font-weight: bold; }
        .consulgen .name { font-size: 13px; font-weight: bold; }
        .consulgen .zone-name { fill: #59636e; }
        .consulgen .ground { fill: #ffffff; }
        .consulgen .datacenter { fill: #f6f8fa; stroke: #818b98; }
        .consulgen .datacenter-ground { fill: #f6f8fa; }
        .consulgen .zone { fill: none; stroke: #818b98; stroke-dasharray: 5 3; }
        .consulgen .server { fill: #ddf4ff; stroke: #0969da; }
        .consulgen .client { fill: #dafbe1; stroke: #1a7f37; }
        .consulgen .balancer { fill: #fbefff; stroke: #8250df; }
        .consulgen .prometheus { fill: #fff1e5; stroke: #bc4c00; }
        .consulgen .elsewhere { fill: none; stroke: #59636e; stroke-dasharray: 5 3; }
        .consulgen .flow { fill: none; stroke-width: 1.5; }
        .consulgen .raft { stroke: #0969da; }
        .consulgen .rpc { stroke: #1a7f37; }
        .consulgen .balanced { stroke: #8250df; }
        .consulgen .wan { stroke: #9a6700; }
        .consulgen .scrape { stroke: #bc4c00; }
        .consulgen .head { stroke: none; }
        .consulgen .head.raft { fill: #0969da; }
        .consulgen .head.rpc { fill: #1a7f37; }
        .consulgen .head.balanced { fill: #8250df; }
        .consulgen .head.wan { fill: #9a6700; }
        .consulgen .head.scrape { fill: #bc4c00; }
        @media (prefers-color-scheme: dark) {
        .consulgen text { fill: #f0f6fc; }
        .consulgen .zone-name { fill: #9198a1; }
        .consulgen .ground { fill: #0d1117; }
        .consulgen .datacenter { fill: #151b23; stroke: #656c76; }
        .consulgen .datacenter-ground { fill: #151b23; }
        .consulgen .zone { stroke: #656c76; }
        .consulgen .server { fill: #0c2d6b; stroke: #4493f8; }
        .consulgen .client { fill: #033a16; stroke: #3fb950; }
        .consulgen .balancer { fill: #3c1e70; stroke: #ab7df8; }
        .consulgen .prometheus { fill: #5a1e02; stroke: #db6d28; }
        .consulgen .elsewhere { stroke: #9198a1; }
        .consulgen .raft { stroke: #4493f8; }
        .consulgen .rpc { stroke: #3fb950; }
        .consulgen .balanced { stroke: #ab7df8; }
        .consulgen .wan { stroke: #d29922; }
        .consulgen .scrape { stroke: #db6d28; }
        .consulgen .head.raft { fill: #4493f8; }
        .consulgen .head.rpc { fill: #3fb950; }
        .consulgen .head.balanced { fill: #ab7df8; }
        .consulgen .head.wan { fill: #d29922; }
        .consulgen .head.scrape { fill: #db6d28; }
        }

        """;
}
