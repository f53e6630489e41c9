using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScrapeWithoutTelemetry : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { ScrapesAgents: true } monitoring)
            return;
        var interval = GoDuration.Seconds(monitoring.ScrapeInterval ?? "15s");
        foreach (var agent in topology.DistinctConfigs.Where(monitoring.Scrapes))
        {
            var retention = agent.Metrics.Retention;
            if (!agent.Metrics.AreForPrometheus)
                report(
                    FindSpan(agent, "prometheus_retention_time"),
                    "Prometheus can't scrape this agent, because `prometheus_retention_time` is 0 or `null`.",
                    "Set `telemetry.prometheus_retention_time` to at least twice the scrape interval, such as `60s`.",
                    condition: "off"
                );
            else if (retention > 0 && retention < interval)
                report(
                    FindSpan(agent, "prometheus_retention_time"),
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"Most metrics are missing, because the agent deletes them after {retention:0.###}s, but "
                            + $"Prometheus scrapes every {interval:0}s."
                    ),
                    $"Set `prometheus_retention_time` to at least {interval * 2:0}s, twice the scrape interval.",
                    condition: "retention"
                );
            if (agent.Metrics.HasHostNames)
                report(
                    FindSpan(agent, "disable_hostname"),
                    "Alerts and dashboards don't find metrics of this agent, because the metric names contain "
                        + "the host name.",
                    "Set `telemetry.disable_hostname: true`.",
                    condition: "hostname"
                );
        }
    }

    /// <summary>The value, or the null that removes it.</summary>
    private static SourceSpan FindSpan(Agent agent, string key)
    {
        var declared = agent.DeclaredConfig["telemetry"];
        return (((declared as MapValue)?[key] ?? declared)?.Span ?? SourceSpan.None).SpanOr(agent);
    }
}
