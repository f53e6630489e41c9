using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes a test for promtool in which each built-in alert fires.</summary>
internal static partial class AlertTestFile
{
    /// <summary>After this time, each alert fires with its own <c>for</c>.</summary>
    private const int UsualMinutes = 10;

    public static string Write(List<Alert> alerts, AlertsModel model, Topology topology) =>
        YamlWriter.Write(
            MapValue.InOrder(
                ("rule_files", ListValue.From(["consul.rules.yml"])),
                ("evaluation_interval", "15s"),
                ("tests", new ListValue([.. alerts.Select(alert => Test(alert, model, topology))]))
            ),
            GeneratedComment.Text + "\nRun: promtool test rules consul.rules.test.yml"
        );

    /// <param name="delay">The minutes by which the test is longer than usual.</param>
    private static AlertCause Cause(string alert, int delay, AlertsModel model, Topology topology)
    {
        const string Server = ", role=\"server\"";
        const string Quantile = ", quantile=\"0.99\"";
        var leader = LeaderMetric.ForTopology(topology);
        var dc = alert switch
        {
            "ConsulNoFailureTolerance" => model.TolerantDatacenters[0],
            "ConsulBackupLate" => model.Backups[0].Datacenter,
            _ => topology.Datacenters.FirstOrDefault(d => !d.Servers.IsEmpty)?.Name ?? "dc1",
        };
        (string, string)[] datacenter = [("datacenter", dc)];
        (string, string)[] node = [("job", Monitoring.AgentJob), ("node", "n1"), ("role", "server")];
        return alert switch
        {
            "ConsulAgentDown" => new([(Up("n1"), "0x60")], [.. datacenter, ("instance", "n1:8500"), .. node]),
            "ConsulScrapeJobMissing" => new(model.JobSeries.Skip(1).Select(s => (s, "1x60")), model.JobLabels[0]),
            "ConsulExporterDown" => OnTarget("up", "node"),
            "ConsulProbeFailed" => OnTarget("probe_success", model.ProbeJobs[0]),
            "ConsulBlackboxExporterDown" => OnTarget("up", model.ProbeJobs[0]) with { Labels = [] },
            "ConsulNoLeader" => new([(Up("n1"), "1x60"), (Up("n2"), "1x60")], datacenter),
            "ConsulLeaderFlaps" => new(leader.Flapping(dc, delay), datacenter),
            "ConsulUnhealthy" => OnLeader("consul_autopilot_healthy"),
            "ConsulNoFailureTolerance" => OnLeader("consul_autopilot_failure_tolerance"),
            "ConsulCertificateExpires" => new(
                [(Series("consul_agent_tls_cert_expiry", Server), "3600x60")],
                [.. datacenter, .. node]
            ),
            "ConsulMeshRootExpires" => new(
                [(Series("consul_mesh_active_root_ca_expiry", Server), "3600x60"), leader.LeaderSeries(dc, "n1")],
                datacenter
            ),
            "ConsulPeeringDown" => new(
                [
                    .. model.Peers.Skip(1).Select(peer => (PeerSeries(peer), "0x60")),
                    (Series("consul_grpc_server_streams", ", server_type=\"external\""), "0x2"),
                    leader.LeaderSeries(dc, "n1"),
                ],
                datacenter
            ),
            "ConsulBackupLate" => new(model.Backups.Select(LastBackup), datacenter),
            "ConsulSlowLeaderContact" => new(
                [(Series("consul_raft_leader_lastContact", Quantile), "400x60"), leader.LeaderSeries(dc, "n1")],
                datacenter
            ),
            "ConsulSlowCommit" when delay > 0 => new(
                [
                    (Series("consul_raft_commitTime_sum"), "0+350x60"),
                    (Series("consul_raft_commitTime_count"), "0+1x60"),
                ],
                datacenter
            ),
            "ConsulSlowCommit" => new(
                [
                    (Series("consul_raft_commitTime", Quantile), EachMinute(_ => "350 NaN NaN NaN")),
                    (Series("consul_raft_commitTime_sum"), EachMinute(commits => $"{350 * commits}x3")),
                    (Series("consul_raft_commitTime_count"), EachMinute(commits => $"{commits}x3")),
                ],
                datacenter
            ),
            _ => throw new InvalidOperationException($"add series that raise the alert {alert}"),
        };

        string Series(string metric, string labels = "") =>
            $"{metric}{{datacenter=\"{dc}\", {model.Agents}, node=\"n1\"{labels}}}";

        string PeerSeries(string peer) => Series("consul_peering_exported_services", $", peer_name=\"{peer}\"");

        string Up(string name) =>
            $"up{{datacenter=\"{dc}\", instance=\"{name}:8500\", {model.Agents}, node=\"{name}\"{Server}}}";

        AlertCause OnTarget(string metric, string job) =>
            new(
                [($"{metric}{{{model.InCluster}, instance=\"n1:80\", job=\"{job}\", service=\"web\"}}", "0x60")],
                [("instance", "n1:80"), ("job", job), ("service", "web")]
            );

        AlertCause OnLeader(string metric) =>
            new([(Series(metric, Server), "0x60"), leader.LeaderSeries(dc, "n1")], datacenter);

        (string, string) LastBackup(BackupAgeModel backup) =>
            (
                "consul_backup_last_success_timestamp_seconds"
                    + $"{{{model.InCluster}, datacenter=\"{backup.Datacenter}\", node=\"n1\"}}",
                backup.Datacenter == dc ? $"-{backup.MaxSeconds}x60" : "0+15x60"
            );
    }

    /// <param name="samples">Returns the four samples of a minute, from its number.</param>
    private static string EachMinute(Func<int, string> samples) =>
        string.Join(' ', Enumerable.Range(1, 11).Select(samples));

    private static MapValue Test(Alert alert, AlertsModel model, Topology topology)
    {
        var tuning = topology.Monitoring!.AlertTuning;
        var delay = CountMinutes(tuning.DurationOf(alert.Name) ?? "");
        var cause = Cause(alert.Name, delay, model, topology);
        (string, string)[] ofRule = [(Monitoring.ClusterLabel, model.Cluster), ("severity", alert.Severity)];
        var labels = Texts([.. cause.Labels, .. ofRule]).Entries.Select(label => (label.Key, label.Value));
        var expected = MapValue.InOrder(
            ("exp_labels", ScrapeConfig.AddSettings([.. labels], tuning.LabelsOf(alert.Name))),
            (
                "exp_annotations",
                Texts(
                    ("summary", Expand(alert.Summary)),
                    ("description", Expand(alert.Description)),
                    ("runbook_url", alert.RunbookUrl)
                )
            )
        );
        var test = MapValue.InOrder(
            ("eval_time", $"{UsualMinutes + delay}m"),
            ("alertname", alert.Name),
            ("exp_alerts", new ListValue([expected]))
        );
        var series =
            from one in cause.Series.DistinctBy(one => one.Name)
            let values = one.Values.Replace("x60", $"x{60 + (4 * delay)}", StringComparison.Ordinal)
            select Texts(("series", one.Name), ("values", values));
        return MapValue.InOrder(
            ("name", alert.Name),
            ("interval", "15s"),
            ("input_series", new ListValue([.. series])),
            ("alert_rule_test", new ListValue([test]))
        );

        string Expand(string text) =>
            cause.Labels.Aggregate(text, (filled, label) =>
                filled.Replace($"{{{{ $labels.{label.Name} }}}}", label.Value, StringComparison.Ordinal)
            );
    }

    /// <summary>A duration of Prometheus in minutes, rounded up.</summary>
    private static int CountMinutes(string duration)
    {
        var seconds =
            from part in DurationPart().Matches(duration)
            let unit = part.Value[^1] switch { 'd' => 86400, 'h' => 3600, 'm' => 60, _ => 1 }
            select int.Parse(part.Value[..^1], CultureInfo.InvariantCulture) * unit;
        return (seconds.Sum() + 59) / 60;
    }

    [GeneratedRegex("[0-9]{1,4}[dhms]")]
    private static partial Regex DurationPart();

    private static MapValue Texts(params (string Key, string Text)[] entries) =>
        MapValue.InOrder(entries.Select(e => (e.Key, (Value)ScalarValue.From(e.Text))));

    /// <summary>The series that raise an alert, and its labels except those that the rule sets.</summary>
    private sealed record AlertCause(
        IEnumerable<(string Name, string Values)> Series,
        (string Name, string Value)[] Labels
    );
}
