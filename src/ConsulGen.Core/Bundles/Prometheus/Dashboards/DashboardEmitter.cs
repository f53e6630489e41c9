using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes a dashboard for Grafana 9 and later (schema version 36).</summary>
internal sealed class DashboardEmitter : ITopologyEmitter
{
    /// <summary>The columns of Grafana's grid.</summary>
    private const int Columns = 24;

    private const int MaxGraphsInRow = 4;

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { Dashboard: true } monitoring)
            yield break;
        var panels = new List<Value>();
        var y = 0;
        foreach (var row in new Panels(topology).Rows())
        {
            panels.Add(
                Object(
                    ("id", panels.Count + 1),
                    ("type", "row"),
                    ("title", row.Title),
                    ("collapsed", false),
                    ("panels", List()),
                    ("gridPos", GridPosition(0, y++, Columns, 1))
                )
            );
            var height = row.Panels[0].IsNumber ? 4 : 8;
            var panelsInRow = row.Panels[0].IsNumber ? row.Panels.Length : Math.Min(row.Panels.Length, MaxGraphsInRow);
            var width = Columns / panelsInRow;
            foreach (var (i, panel) in row.Panels.Index())
                panels.Add(Panel(panel, panels.Count + 1, GridPosition(i * width, y, width, height)));
            y += height;
        }

        var dashboard = Object(
            // Grafana identifies dashboards by this, with at most 40 characters.
            ("uid", "consul-" + Content.HashOf(Encoding.UTF8.GetBytes(topology.Name))[..16]),
            ("title", $"Consul {topology.Name}"),
            ("description", GeneratedComment.Text),
            ("tags", ListValue.From(["consul"])),
            ("schemaVersion", 36),
            ("editable", true),
            ("graphTooltip", 1),
            ("refresh", "30s"),
            ("time", Object(("from", "now-3h"), ("to", "now"))),
            ("templating", Object(("list", List(Source(), Datacenters(monitoring))))),
            ("annotations", Object(("list", List()))),
            ("panels", List(panels))
        );
        yield return new BundleFile("grafana/consul.json", new Content(JsonWriter.Write(dashboard)));
    }

    private static MapValue Panel(Panel panel, int id, MapValue place)
    {
        var thresholds = Thresholds(panel.Color, minimum: panel.IsNumber ? 1 : null);
        var defaults = Object(("unit", panel.Unit), ("min", 0), ("thresholds", thresholds));
        var overrides = panel.Expected.Select(expected =>
            Object(
                ("matcher", Object(("id", "byName"), ("options", expected.Datacenter))),
                ("properties", List(Object(("id", "thresholds"), ("value", Thresholds(panel.Color, expected.Minimum)))))
            )
        );
        return Object(
            ("id", id),
            ("type", panel.IsNumber ? "stat" : "timeseries"),
            ("title", panel.Title),
            ("description", panel.Description),
            ("datasource", Prometheus()),
            ("gridPos", place),
            ("fieldConfig", Object(("defaults", defaults), ("overrides", List(overrides)))),
            ("options", panel.IsNumber ? NumberOptions(panel) : LineOptions()),
            ("targets", List(panel.Queries.Select((query, index) => Target(query, index, panel.IsNumber))))
        );
    }

    /// <param name="minimum">Lower values are red. Null if all are good.</param>
    private static MapValue Thresholds(string color, int? minimum)
    {
        // Grafana needs a first threshold without a value.
        var none = new ScalarValue(ScalarKind.Null, "null");
        List<Value> steps = [Object(("color", minimum is null ? color : "red"), ("value", none))];
        if (minimum is { } from)
            steps.Add(Object(("color", color), ("value", from)));
        return Object(("mode", "absolute"), ("steps", List(steps)));
    }

    private static MapValue NumberOptions(Panel panel) =>
        Object(
            ("reduceOptions", Object(("calcs", List("lastNotNull")), ("fields", ""), ("values", false))),
            // With "auto", Grafana would hide the name if there is only one number.
            ("textMode", panel.ShowsOnlyNames ? "name" : "value_and_name"),
            ("colorMode", "value"),
            ("graphMode", "none")
        );

    private static MapValue LineOptions() =>
        Object(
            ("legend", Object(("displayMode", "list"), ("placement", "bottom"), ("showLegend", true))),
            ("tooltip", Object(("mode", "multi"), ("sort", "desc")))
        );

    /// <param name="isInstant">Otherwise, a number would show the last value of a series that has ended.</param>
    private static MapValue Target(Query query, int index, bool isInstant) =>
        Object(
            ("refId", $"{(char)('A' + index)}"),
            ("datasource", Prometheus()),
            ("expr", query.Expression),
            ("instant", isInstant),
            ("legendFormat", query.Legend)
        );

    private static MapValue GridPosition(int x, int y, int width, int height) =>
        Object(("x", x), ("y", y), ("w", width), ("h", height));

    private static MapValue Prometheus() => Object(("type", "prometheus"), ("uid", "${source}"));

    private static MapValue Source() =>
        Object(("name", "source"), ("label", "Prometheus"), ("type", "datasource"), ("query", "prometheus"));

    private static MapValue Datacenters(Monitoring monitoring) =>
        Object(
            ("name", "datacenter"),
            ("label", "Datacenter"),
            ("type", "query"),
            ("datasource", Prometheus()),
            ("query", $"label_values(up{{{Matchers.ForAgents(monitoring)}}}, datacenter)"),
            ("refresh", 1),
            ("sort", 1),
            ("multi", true),
            ("includeAll", true),
            ("current", Object(("text", "All"), ("value", "$__all")))
        );

    private static MapValue Object(params IEnumerable<(string, Value)> entries) => MapValue.InOrder(entries);

    private static ListValue List(params IEnumerable<Value> items) => new([.. items]);
}
