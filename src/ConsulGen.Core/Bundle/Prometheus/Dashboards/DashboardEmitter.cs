namespace ConsulGen.Core;

/// <summary>Writes a dashboard for Grafana 9 and later (schema version 36).</summary>
internal sealed class DashboardEmitter : ITopologyEmitter
{
    /// <summary>The columns of Grafana's grid.</summary>
    private const int Columns = 24;

    private const int MaxLines = 4;

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { ScrapeAgents: true })
            yield break;
        var panels = new List<Value>();
        var y = 0;
        foreach (var row in new Panels(topology).Rows())
        {
            panels.Add(
                Object(
                    ("id", Number(panels.Count + 1)),
                    ("type", Text("row")),
                    ("title", Text(row.Title)),
                    ("collapsed", ScalarValue.From(false)),
                    ("panels", List()),
                    ("gridPos", GridPosition(0, y++, Columns, 1))
                )
            );
            var height = row.Panels[0].IsNumber ? 4 : 8;
            var width = Columns / Math.Min(row.Panels.Length, row.Panels[0].IsNumber ? row.Panels.Length : MaxLines);
            foreach (var (i, panel) in row.Panels.Index())
                panels.Add(Panel(panel, panels.Count + 1, GridPosition(i * width, y, width, height)));
            y += height;
        }

        var dashboard = Object(
            // Grafana identifies dashboards by this, with at most 40 characters.
            ("uid", Text("consul-" + Content.HashOf(Encoding.UTF8.GetBytes(topology.Name))[..16])),
            ("title", Text($"Consul {topology.Name}")),
            ("description", Text(GeneratedComment.Text)),
            ("tags", ListValue.From(["consul"])),
            ("schemaVersion", Number(36)),
            ("editable", ScalarValue.From(true)),
            ("graphTooltip", Number(1)),
            ("refresh", Text("30s")),
            ("time", Object(("from", Text("now-3h")), ("to", Text("now")))),
            ("templating", Object(("list", List(Source(), Datacenters())))),
            ("annotations", Object(("list", List()))),
            ("panels", List(panels))
        );
        yield return new BundleFile("grafana/consul.json", new Content(JsonWriter.Write(dashboard)));
    }

    private static MapValue Panel(Panel panel, int id, MapValue place)
    {
        // Grafana needs a first threshold without a value.
        var none = new ScalarValue(ScalarKind.Null, "null");
        var limits = new List<Value>
        {
            Object(("color", Text(panel.HealthyThreshold is null ? "green" : "red")), ("value", none)),
        };
        if (panel.HealthyThreshold is { } from)
            limits.Add(Object(("color", Text("green")), ("value", Number(from))));
        return Object(
            ("id", Number(id)),
            ("type", Text(panel.IsNumber ? "stat" : "timeseries")),
            ("title", Text(panel.Title)),
            ("description", Text(panel.Description)),
            ("datasource", Prometheus()),
            ("gridPos", place),
            (
                "fieldConfig",
                Object(
                    (
                        "defaults",
                        Object(
                            ("unit", Text(panel.Unit)),
                            ("min", Number(0)),
                            ("thresholds", Object(("mode", Text("absolute")), ("steps", List(limits))))
                        )
                    ),
                    ("overrides", List())
                )
            ),
            (
                "options",
                panel.IsNumber
                    ? Object(
                        (
                            "reduceOptions",
                            Object(
                                ("calcs", ListValue.From(["lastNotNull"])),
                                ("fields", Text("")),
                                ("values", ScalarValue.From(false))
                            )
                        ),
                        ("textMode", Text(panel.Queries[0].Legend == "{{node}}" ? "name" : "auto")),
                        ("colorMode", Text("value")),
                        ("graphMode", Text("none"))
                    )
                    : Object(
                        (
                            "legend",
                            Object(
                                ("displayMode", Text("list")),
                                ("placement", Text("bottom")),
                                ("showLegend", ScalarValue.From(true))
                            )
                        ),
                        ("tooltip", Object(("mode", Text("multi")), ("sort", Text("desc"))))
                    )
            ),
            (
                "targets",
                List(
                    panel
                        .Queries.Index()
                        .Select(q =>
                            Object(
                                ("refId", Text(((char)('A' + q.Index)).ToString())),
                                ("datasource", Prometheus()),
                                ("expr", Text(q.Item.Expression)),
                                ("legendFormat", Text(q.Item.Legend))
                            )
                        )
                )
            )
        );
    }

    private static MapValue GridPosition(int x, int y, int width, int height) =>
        Object(("x", Number(x)), ("y", Number(y)), ("w", Number(width)), ("h", Number(height)));

    private static MapValue Prometheus() => Object(("type", Text("prometheus")), ("uid", Text("${source}")));

    private static MapValue Source() =>
        Object(
            ("name", Text("source")),
            ("label", Text("Prometheus")),
            ("type", Text("datasource")),
            ("query", Text("prometheus"))
        );

    private static MapValue Datacenters() =>
        Object(
            ("name", Text("datacenter")),
            ("label", Text("Datacenter")),
            ("type", Text("query")),
            ("datasource", Prometheus()),
            ("query", Text($"label_values(up{{{AlertsModel.Job}}}, datacenter)")),
            ("refresh", Number(1)),
            ("sort", Number(1)),
            ("multi", ScalarValue.From(true)),
            ("includeAll", ScalarValue.From(true)),
            ("current", Object(("text", Text("All")), ("value", Text("$__all"))))
        );

    private static MapValue Object(params IEnumerable<(string, Value)> entries) => MapValue.InOrder(entries);

    private static ListValue List(params IEnumerable<Value> items) => new([.. items]);

    private static ScalarValue Text(string text) => ScalarValue.From(text);

    private static ScalarValue Number(int number) => ScalarValue.From((long)number);
}
