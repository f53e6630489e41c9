using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen doesn't scrape by default, because that opens a port and restarts the agents.</remarks>
internal sealed class AlertsNeverFire : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Alerts: true } monitoring)
            return;
        if (!monitoring.ScrapesAgents)
        {
            report(
                monitoring.AlertsSpan,
                "No alert about Consul itself ever fires, because Prometheus doesn't scrape the agents.",
                "Set `prometheus.scrape_agents: true`, or remove `alerts`.",
                condition: "not-scraped"
            );
            return;
        }

        foreach (var server in topology.DistinctConfigs.Where(agent => agent.IsServer))
            if (server.Metrics.OtherPrefix is { } prefix)
                report(
                    server.SpanOf(prefix),
                    $"Alerts don't work, because they need metrics that begin with `consul`, but `metrics_prefix` is "
                        + $"`{prefix.Text.Truncate()}`.",
                    "Remove `metrics_prefix`, or remove `prometheus.alerts`.",
                    condition: "prefix"
                );
    }
}
