using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NothingToScrape : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // check-not-probed reports a blackbox exporter without probes.
        if (topology.Monitoring is not { Blackbox: null } monitoring || !monitoring.Source.Map("jobs").IsEmpty)
            return;
        if (monitoring.ScrapedAgents == ScrapedAgents.Servers && !topology.Agents.Any(monitoring.Scrapes))
            report(
                monitoring.Source["scrape_agents"]!.Span,
                "Prometheus scrapes nothing, because the inventory has no servers.",
                "Set `scrape_agents: true` to scrape the clients.",
                condition: "no-hosts"
            );
        // Other findings report alerts and a dashboard without the metrics of agents.
        if (monitoring is { ScrapesAgents: false, Alerts: false, Dashboard: false })
            report(
                monitoring.Source.Span,
                "Prometheus scrapes nothing, because `scrape_agents` is off and there are no `jobs`.",
                "Add `scrape_agents: true` for the metrics of Consul, or `jobs` for those of your services.",
                condition: "no-jobs"
            );
    }
}
