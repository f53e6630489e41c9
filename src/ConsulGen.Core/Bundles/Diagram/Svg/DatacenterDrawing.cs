using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Draws a datacenter. Zones are columns, with servers above clients, and load balancers at the right. Connections run
/// between the rows, and Raft's above the servers.
/// </summary>
internal sealed class DatacenterDrawing
{
    private const int Gap = 18;
    private const int Padding = 14;
    private const int CaptionHeight = 28;
    private const int CaptionSize = 14;
    private const int ZoneCaption = 20;
    private const int ZoneSize = 11;
    private const int LanePitch = 28;
    private const int LaneMargin = 14;
    private const int SpinePitch = 10;
    private const int Narrowest = 150;

    /// <summary>Longer texts are shortened, in pixels.</summary>
    private const int WidestForText = 500;

    private readonly DatacenterBox _box;
    private readonly int _nodeWidth;
    private readonly List<Column> _columns;
    private readonly List<NodeBox> _balancers;
    private readonly Flow? _raft;

    /// <summary>The connections between the rows, from top to bottom.</summary>
    private readonly List<Flow> _lanes;
    private readonly int _serverHeight;
    private readonly int _clientHeight;

    private readonly int _leastWidth;
    private readonly TextBlock _notes;

    /// <param name="scrape">Prometheus' connection, whose label is below the box. Null if there is none.</param>
    public DatacenterDrawing(DatacenterBox box, int nodeWidth, Flow? scrape)
    {
        _box = box;
        _leastWidth = scrape is null ? 0 : 2 * (scrape.Label.Max(l => TextWidth.Measure(l, FlowLine.LabelSize)) + Gap);
        _nodeWidth = nodeWidth;
        _columns = [.. box.Zones.Select(z => new Column(z, CreateBoxes(z.Servers), CreateBoxes(z.Clients)))];
        _balancers = [.. CreateBoxes(box.LoadBalancers)];
        _raft = box.Flows.FirstOrDefault(f => f.Kind == FlowKind.Raft);
        var servers = _columns.SelectMany(c => c.Servers).Select(s => s.Id).ToHashSet();
        _lanes =
        [
            .. box
                .Flows.Where(f => f.Kind != FlowKind.Raft)
                .OrderBy(f =>
                    f.Kind == FlowKind.Client ? 1
                    : servers.Contains(f.To[0]) ? 0
                    : 2
                ),
        ];
        _serverHeight = _columns.SelectMany(c => c.Servers).Select(f => f.Height).DefaultIfEmpty(0).Max();
        _clientHeight = _columns.SelectMany(c => c.Clients).Select(f => f.Height).DefaultIfEmpty(0).Max();
        _notes = new TextBlock(box.Notes, Width - (2 * Padding));
    }

    public int Width =>
        Math.Max((2 * Padding) + GridWidth + BalancerWidth, Math.Clamp(TextsWidth, Narrowest, WidestForText));

    private int TextsWidth =>
        Math.Max(
            _leastWidth,
            (2 * Padding)
                + _box.Flows.Select(WidthOf)
                    .Concat(_box.Notes.Select(note => TextWidth.Measure(note, TextBlock.FontSize)))
                    .Append(TextWidth.Measure(_box.Title, CaptionSize, bold: true))
                    .Max()
        );

    public int Height => Math.Max(GridTop + GridHeight, HeaderHeight + _balancers.Sum(b => b.Height + Gap)) + Padding;

    private int HeaderHeight => CaptionHeight + (_notes.Height > 0 ? _notes.Height + 6 : 0);

    private bool HasZones => _columns.Exists(c => c.Zone.Name is not null);

    private int GridTop => HeaderHeight + (_raft is null ? 0 : LanePitch);

    private int ServerTop => GridTop + (HasZones ? ZoneCaption : 0);

    private int ServerBottom => ServerTop + _serverHeight;

    private int LanesHeight =>
        _lanes.Count > 0 ? (2 * LaneMargin) + (_lanes.Count * LanePitch) - Gap
        : _serverHeight > 0 && _clientHeight > 0 ? Gap
        : 0;

    private int ClientTop => ServerBottom + LanesHeight;

    private int GridHeight => ClientTop + _clientHeight - GridTop + (HasZones ? Padding : 0);

    private int GridWidth => _columns.Sum(WidthOf) + (Math.Max(0, _columns.Count - 1) * Gap);

    /// <summary>Includes the lines to the load balancers.</summary>
    private int BalancerWidth => _balancers.Count == 0 ? 0 : (_columns.Count > 0 ? SpineWidth : 0) + _nodeWidth;

    /// <summary>With a single server, the label of the clients' connection is at the right of the line.</summary>
    private int SpineWidth =>
        (2 * Gap)
        + (_lanes.Count(l => l.Kind == FlowKind.Balanced) * SpinePitch)
        + _lanes
            .Where(l => l.Kind == FlowKind.Client && l.IsSingle)
            .Select(l => Math.Max(0, WidthOf(l) - (_nodeWidth / 2)))
            .DefaultIfEmpty(0)
            .Max();

    public void Draw(SvgDocument svg, Area area)
    {
        svg.Rectangle("datacenter", area.X, area.Y, area.Width, area.Height, 8);
        var caption = TextWidth.Fit(_box.Title, area.Width - (2 * Padding), CaptionSize, bold: true);
        svg.Text("caption", area.X + Padding, area.Y + 20, caption, caption == _box.Title ? null : _box.Title);
        _notes.Draw(svg, "label", area.X + Padding, area.Y + 22);
        if (_columns.Count + _balancers.Count == 0)
            svg.Text("line", area.X + Padding, area.Y + 40, "no hosts");
        var left = area.X + ((area.Width - GridWidth - BalancerWidth) / 2);
        var places = new Dictionary<string, Area>();
        var x = left;
        foreach (var column in _columns)
        {
            Draw(svg, column, x, area.Y, places);
            x += WidthOf(column) + Gap;
        }

        var (balancersX, y) = (left + GridWidth + (_columns.Count > 0 ? SpineWidth : 0), area.Y + ServerTop);
        // Starts at the top of the servers if all load balancers fit there.
        if (y + _balancers.Sum(b => b.Height + Gap) > area.Bottom)
            y = area.Y + HeaderHeight;
        foreach (var balancer in _balancers)
        {
            places[balancer.Id] = new Area(balancersX, y, _nodeWidth, balancer.Height);
            balancer.Draw(svg, balancersX, y, balancer.Height);
            y += balancer.Height + Gap;
        }

        DrawFlows(svg, area, places);
    }

    private void Draw(SvgDocument svg, Column column, int x, int top, Dictionary<string, Area> places)
    {
        var width = WidthOf(column);
        if (column.Zone.Name is { } name)
        {
            svg.Rectangle("zone", x, top + GridTop, width, GridHeight, 6);
            var full = "zone " + name;
            // Raft's line is at the right of the caption.
            var text = TextWidth.Fit(full, width - Padding - (_raft is null ? 0 : _nodeWidth / 4), ZoneSize);
            svg.Text("zone-name", x + 8, top + GridTop + 14, text, text == full ? null : full);
        }

        DrawRow(svg, column.Servers, x, width, new Area(0, top + ServerTop, 0, _serverHeight), places);
        DrawRow(svg, column.Clients, x, width, new Area(0, top + ClientTop, 0, _clientHeight), places);
    }

    private void DrawRow(
        SvgDocument svg,
        List<NodeBox> row,
        int x,
        int width,
        Area line,
        Dictionary<string, Area> places
    )
    {
        var at = x + ((width - RowWidth(row.Count)) / 2);
        foreach (var face in row)
        {
            places[face.Id] = new Area(at, line.Y, _nodeWidth, line.Height);
            face.Draw(svg, at, line.Y, line.Height);
            at += _nodeWidth + Gap;
        }
    }

    private void DrawFlows(SvgDocument svg, Area area, Dictionary<string, Area> places)
    {
        var buses = new List<FlowLine>();
        if (_raft is not null)
            buses.Add(
                new FlowLine(
                    _raft,
                    area.Y + HeaderHeight + LanePitch - 10,
                    [
                        .. _raft.From.Select(id => new Stem(
                            places[id].X + (_nodeWidth * 4 / 5),
                            places[id].Y,
                            HasHead: true
                        )),
                    ]
                )
            );
        var balanced = 0;
        foreach (var (i, flow) in _lanes.Index())
        {
            var y = area.Y + ServerBottom + LaneMargin + (i * LanePitch) + 12;
            buses.Add(
                flow.Kind == FlowKind.Balanced
                    ? LoadBalancerLine(flow, y, balanced++, places)
                    : new FlowLine(
                        flow,
                        y,
                        [
                            .. flow.From.Select(id => End(places[id], y, 0, head: false)),
                            .. flow.To.Select(id => End(places[id], y, 0, head: true)),
                        ]
                    )
            );
        }

        foreach (var bus in buses)
            bus.Draw(svg);
        var verticals = buses.SelectMany(b => b.Verticals).ToList();
        foreach (var bus in buses)
            bus.DrawLabel(svg, "datacenter-ground", verticals, area);
    }

    /// <summary>Load balancers connect from the right, each at its own height.</summary>
    private static FlowLine LoadBalancerLine(Flow flow, int y, int number, Dictionary<string, Area> places)
    {
        var spine = places[flow.From[0]].X - Gap - (number * SpinePitch);
        return new FlowLine(flow, y, [.. flow.To.Select(id => End(places[id], y, number + 1, head: true))])
        {
            Feeds =
            [
                .. flow.From.Select(id => new Feed(places[id].X, places[id].Y + Gap + (number * SpinePitch), spine)),
            ],
        };
    }

    /// <summary>A line from a connection to the nearer edge of a node, next to other lines.</summary>
    private static Stem End(Area node, int lane, int number, bool head) =>
        new(node.Middle + (number * Math.Min(18, node.Width / 10)), node.Y > lane ? node.Y : node.Bottom, head);

    private List<NodeBox> CreateBoxes(IEnumerable<DiagramNode> nodes) =>
        [.. nodes.Select(n => new NodeBox(n, _nodeWidth))];

    private static int WidthOf(Flow flow) => TextWidth.Measure(string.Join(", ", flow.Label), FlowLine.LabelSize);

    private int WidthOf(Column column) =>
        RowWidth(Math.Max(column.Servers.Count, column.Clients.Count)) + (column.Zone.Name is null ? 0 : 2 * Padding);

    private int RowWidth(int count) => (count * _nodeWidth) + (Math.Max(0, count - 1) * Gap);

    private sealed record Column(ZoneBox Zone, List<NodeBox> Servers, List<NodeBox> Clients);
}

/// <summary>A node in the drawing: a box with lines of text.</summary>
internal sealed class NodeBox
{
    private const int Padding = 10;
    private const int TitleSize = 13;
    private const int TitleHeight = 18;
    private const int Narrowest = 120;
    private const int Widest = 200;

    private readonly DiagramNode _node;
    private readonly TextBlock _lines;

    public NodeBox(DiagramNode node, int width)
    {
        _node = node;
        Width = width;
        _lines = new TextBlock(node.Lines, InnerWidth);
    }

    public string Id => _node.Id;

    public int Width { get; }

    public int Height => (2 * Padding) + TitleHeight + _lines.Height - 4;

    private int InnerWidth => Width - (2 * Padding);

    /// <summary>The width for all nodes, which are in columns.</summary>
    public static int CommonWidth(IEnumerable<DiagramNode> nodes) =>
        Math.Clamp(
            nodes
                .SelectMany(n =>
                    n.Lines.Select(l => TextWidth.Measure(l, TextBlock.FontSize))
                        .Append(TextWidth.Measure(n.Title, TitleSize, bold: true))
                )
                .DefaultIfEmpty(0)
                .Max() + (2 * Padding),
            Narrowest,
            Widest
        );

    public void Draw(SvgDocument svg, int x, int y, int height)
    {
        var rounded = _node.Kind is NodeKind.Client or NodeKind.Prometheus;
        var style = _node.Kind switch
        {
            NodeKind.Server => "server",
            NodeKind.Client => "client",
            NodeKind.LoadBalancer => "balancer",
            NodeKind.Prometheus => "prometheus",
            _ => "elsewhere",
        };
        svg.Rectangle("node " + style, x, y, Width, height, rounded ? 12 : 3);
        var title = TextWidth.Fit(_node.Title, InnerWidth, TitleSize, bold: true);
        var baseline = y + Padding + TitleSize - 1;
        svg.Text("name", x + Padding, baseline, title, title == _node.Title ? null : _node.Title);
        _lines.Draw(svg, "line", x + Padding, baseline);
    }
}

/// <summary>Lines of text, wrapped at a width in pixels. A line that is shortened has a tooltip.</summary>
internal sealed class TextBlock(IEnumerable<string> lines, int width)
{
    public const int FontSize = 11;

    private const int LineHeight = 15;
    private const int MaxLines = 3;

    private readonly List<(string Text, string? Full)> _lines =
    [
        .. from line in lines
        from text in TextWidth.Wrap(line, width, FontSize, MaxLines)
        select (text, TextWidth.IsShortened(text) ? line : null),
    ];

    public int Height => _lines.Count * LineHeight;

    /// <param name="baseline">Of the text above the first line.</param>
    public void Draw(SvgDocument svg, string css, int x, int baseline)
    {
        foreach (var (text, full) in _lines)
            svg.Text(css, x, baseline += LineHeight, text, full);
    }
}

internal readonly record struct Area(int X, int Y, int Width, int Height)
{
    public int Right => X + Width;

    public int Bottom => Y + Height;

    public int Middle => X + (Width / 2);
}

/// <summary>A connection in the drawing: a horizontal line, with a vertical line to each end.</summary>
/// <param name="Y">Of the horizontal line.</param>
internal sealed record FlowLine(Flow Flow, int Y, ImmutableArray<Stem> Stems)
{
    public const int LabelSize = 11;

    private const int HeadLength = 8;
    private const int HeadWidth = 4;
    private const int LabelHeight = 15;

    /// <summary>Ends at the side: a line leads sideways, and then down to the horizontal line.</summary>
    public ImmutableArray<Feed> Feeds { get; init; } = [];

    public string Label => string.Join(", ", Flow.Label);

    private int From => Ends.Min();

    private int To => Ends.Max();

    private IEnumerable<int> Ends => Stems.Select(s => s.X).Concat(Feeds.Select(f => f.At));

    /// <summary>All vertical lines.</summary>
    public IEnumerable<(int X, int Top, int Bottom)> Verticals =>
        Stems
            .Select(s => (s.X, Math.Min(s.End, Y), Math.Max(s.End, Y)))
            .Concat(Feeds.Select(f => (f.At, Math.Min(f.Y, Y), Math.Max(f.Y, Y))));

    public void Draw(SvgDocument svg)
    {
        var lines = new StringBuilder();
        if (From < To)
            Add(lines, $"M{From} {Y}H{To}");
        foreach (var feed in Feeds)
            Add(lines, $"M{feed.X} {feed.Y}H{feed.At}V{Y}");
        foreach (var stem in Stems)
            Add(lines, $"M{stem.X} {Y}V{stem.End}");
        svg.Path("flow " + Class(Flow.Kind), lines.ToString());
        var heads = new StringBuilder();
        foreach (var stem in Stems.Where(s => s.HasHead))
        {
            var back = stem.End < Y ? stem.End + HeadLength : stem.End - HeadLength;
            Add(heads, $"M{stem.X} {stem.End}L{stem.X - HeadWidth} {back}H{stem.X + HeadWidth}Z");
        }

        if (heads.Length > 0)
            svg.Path("head " + Class(Flow.Kind), heads.ToString());
    }

    /// <summary>Puts the label where the fewest vertical lines cross it.</summary>
    /// <param name="verticals">All vertical lines in the drawing.</param>
    /// <param name="inside">The area for the label.</param>
    public void DrawLabel(
        SvgDocument svg,
        string ground,
        IEnumerable<(int X, int Top, int Bottom)> verticals,
        Area inside
    )
    {
        var available = inside.Width - 12;
        var text = TextWidth.Fit(Label, available, LabelSize);
        var width = TextWidth.Measure(text, LabelSize);
        var crossed = verticals
            .Where(v => v.Top < Y && v.Bottom > Y - LabelHeight && v.X > From && v.X < To)
            .Select(v => v.X);
        int[] places = [From, .. crossed.Order(), To];
        var (start, end) = places.Zip(places.Skip(1)).MaxBy(p => p.Second - p.First);
        // There is room next to a single line, but not between two close ones.
        var x = From == To ? From + 6 : ((start + end) / 2) - (width / 2);
        x = Math.Clamp(x, inside.X + 6, inside.Right - 6 - width);
        svg.Rectangle(ground, x - 2, Y - LabelHeight, width + 4, LabelHeight - 2);
        svg.Text("label", x, Y - 5, text, text == Label ? null : Label);
    }

    public static string Class(FlowKind kind) =>
        kind switch
        {
            FlowKind.Raft => "raft",
            FlowKind.Client => "rpc",
            FlowKind.Balanced => "balanced",
            FlowKind.Wan => "wan",
            _ => "scrape",
        };

    private static void Add(StringBuilder path, FormattableString steps) =>
        path.Append(FormattableString.Invariant(steps));
}

/// <summary>A vertical line from a connection to an end.</summary>
public readonly record struct Stem(int X, int End, bool HasHead);

/// <param name="At">Where the line turns towards the horizontal line.</param>
internal readonly record struct Feed(int X, int Y, int At);
