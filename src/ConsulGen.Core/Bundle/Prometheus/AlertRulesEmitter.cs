namespace ConsulGen.Core;

/// <summary>
/// Writes alerts about the cluster, tests for promtool, and a runbook. The expressions depend on the Consul releases.
/// </summary>
internal sealed class AlertRulesEmitter : ITopologyEmitter
{
    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { Alerts: true })
            yield break;
        var alerts = Alert.ForTopology(topology);
        var rules = MapValue.InOrder(
            (
                "groups",
                List(MapValue.InOrder(("name", ScalarValue.From("consul")), ("rules", List(alerts.Select(Rule)))))
            )
        );
        yield return new BundleFile(
            "prometheus/rules/consul.rules.yml",
            new Content(YamlWriter.Write(rules, GeneratedComment.Text))
        );
        var tests = MapValue.InOrder(
            ("rule_files", ListValue.From(["consul.rules.yml"])),
            ("evaluation_interval", ScalarValue.From("15s")),
            ("tests", List(alerts.Select(Test)))
        );
        yield return new BundleFile(
            "prometheus/rules/consul.rules.test.yml",
            new Content(
                YamlWriter.Write(tests, GeneratedComment.Text + "\nRun: promtool test rules consul.rules.test.yml")
            )
        );
        yield return new BundleFile(Runbook, new Content(Page(alerts, topology)));
    }

    private const string Runbook = "prometheus/rules/README.md";

    /// <summary>Relative to the bundle.</summary>
    private static string RunbookOf(string alert) => $"{Runbook}#{alert.ToLowerInvariant()}";

    private static string Page(ImmutableArray<Alert> alerts, Topology topology)
    {
        var text = new StringBuilder("# Alerts\n\n").Append(GeneratedComment.Text).Append("\n\n");
        if (BackupAlert.Create(topology) is null)
            text.Append(
                "Consul has no metric for the age of the last snapshot. Monitor the job that saves snapshots.\n"
            );
        if (!topology.AreSeparate)
            text.Append(
                "Consul has no metric for the connection between datacenters. Check it with `consul members -wan`.\n"
            );
        foreach (var alert in alerts)
            text.Append(
                    CultureInfo.InvariantCulture,
                    $"\n## {alert.Name}\n\n{alert.Severity}, after {alert.For}.\n\n{Plain(alert.Description)}\n\n"
                )
                .Append(CultureInfo.InvariantCulture, $"```promql\n{alert.Expression}\n```\n");
        return text.ToString();
    }

    /// <summary>The text without labels, which Prometheus would fill in.</summary>
    private static string Plain(string text) =>
        text.Replace("{{ $labels.datacenter }}", "its datacenter", StringComparison.Ordinal);

    private static MapValue Rule(Alert alert) =>
        MapValue.InOrder(
            ("alert", ScalarValue.From(alert.Name)),
            ("expr", ScalarValue.From(alert.Expression)),
            ("for", ScalarValue.From(alert.For)),
            ("labels", MapValue.InOrder(("severity", ScalarValue.From(alert.Severity)))),
            ("annotations", Annotations(alert.Name, alert.Summary, alert.Description))
        );

    /// <summary>The alert must fire within ten minutes.</summary>
    private static MapValue Test(Alert alert) =>
        MapValue.InOrder(
            ("name", ScalarValue.From(alert.Name)),
            ("interval", ScalarValue.From("15s")),
            (
                "input_series",
                List(
                    alert.Series.Select(s =>
                        MapValue.InOrder(("series", ScalarValue.From(s.Series)), ("values", ScalarValue.From(s.Values)))
                    )
                )
            ),
            (
                "alert_rule_test",
                List(
                    MapValue.InOrder(
                        ("eval_time", ScalarValue.From("10m")),
                        ("alertname", ScalarValue.From(alert.Name)),
                        (
                            "exp_alerts",
                            List(
                                MapValue.InOrder(
                                    (
                                        "exp_labels",
                                        MapValue.InOrder(
                                            alert
                                                .Labels.Append(("severity", alert.Severity))
                                                .Select(l => (l.Item1, (Value)ScalarValue.From(l.Item2)))
                                        )
                                    ),
                                    (
                                        "exp_annotations",
                                        Annotations(
                                            alert.Name,
                                            alert.ExpandLabels(alert.Summary),
                                            alert.ExpandLabels(alert.Description)
                                        )
                                    )
                                )
                            )
                        )
                    )
                )
            )
        );

    private static MapValue Annotations(string alert, string summary, string description) =>
        MapValue.InOrder(
            ("summary", ScalarValue.From(summary)),
            ("description", ScalarValue.From(description)),
            ("runbook_url", ScalarValue.From(RunbookOf(alert)))
        );

    private static ListValue List(params IEnumerable<Value> items) => new([.. items]);
}
