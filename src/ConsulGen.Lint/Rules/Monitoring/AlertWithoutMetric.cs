using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AlertWithoutMetric : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Alerts: true, ScrapesAgents: true } monitoring)
            return;

        var tuning = monitoring.AlertTuning;
        var usesRaftMetrics = !tuning.IsOff("ConsulSlowLeaderContact") || !tuning.IsOff("ConsulSlowCommit");
        // The default of Prometheus's --query.lookback-delta is 5 minutes.
        if (GoDuration.Seconds(monitoring.ScrapeInterval) is >= 300)
            report(
                monitoring.AlertsSpan,
                $"Alerts are unreliable, because `scrape_interval` is {monitoring.ScrapeInterval}, and Prometheus "
                    + $"ignores values that are older than 5 minutes.",
                "Set `scrape_interval` to 1 minute or less.",
                condition: "interval"
            );
        foreach (var agent in topology.DistinctAgents.Where(monitoring.Scrapes))
        {
            var watch = agent.Config.Map("telemetry").Map("certificate");
            if (watch.Flag("enabled") is false && !tuning.IsOff("ConsulCertificateExpires"))
                report(
                    agent.SpanOf(watch["enabled"]),
                    "`telemetry.certificate` is off, so no alert warns you before certificates expire.",
                    "Remove `enabled: false`.",
                    condition: "certificates"
                );
        }
        foreach (var server in topology.DistinctAgents.Where(a => a.IsServer))
        {
            if (usesRaftMetrics && server.Install.IsPinned && server.Version.Has(Feature.RaftMetricsMissing))
                report(
                    PinnedVersion.SpanOf(server),
                    $"Consul {server.Version} has no Raft metrics, so the alerts ConsulSlowLeaderContact and "
                        + $"ConsulSlowCommit never fire.",
                    $"Use a Consul release before {Feature.RaftMetricsMissing.Since}, or test whether "
                        + $"{Feature.RaftMetricsMissing.Until} has the metrics again. If you don't need these alerts, "
                        + $"set both to `false` in `prometheus.alerts.rules`.",
                    condition: "raft"
                );
        }

        CheckFilters(topology, report);
    }

    private static void CheckFilters(Topology topology, Report report)
    {
        var filtered = topology
            .DistinctAgents.Where(agent => agent.Metrics is { Filter: not null, OtherPrefix: null })
            .ToList();
        if (filtered.Count == 0)
            return;
        var required = AlertMetric.List(topology);
        foreach (var agents in filtered.GroupBy(agent => agent.SpanOf(agent.Metrics.Filter)))
        {
            var missing = required.FindAll(metric => agents.Any(agent => FiltersOut(agent, metric)));
            if (missing.Count == 0)
                continue;
            var alerts = string.Join(", ", missing.Select(metric => metric.Alert).Distinct());
            var rules = string.Join(", ", missing.Select(metric => "+" + metric.Name).Distinct());
            report(
                agents.Key,
                $"`telemetry` filters out metrics, so these alerts stay silent or fire falsely: {alerts}.",
                $"Add `{rules}` to `telemetry.prefix_filter`, in place of any `-` rule with the same name.",
                condition: "filtered"
            );
        }
    }

    private static bool FiltersOut(Agent agent, AlertMetric metric) =>
        (agent.IsServer || metric.IsReadFromClients) && !agent.Metrics.Allows(metric.Name);
}
