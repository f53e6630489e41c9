using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/prometheus/prometheus issue 6959; github.com/hashicorp/consul issue 7527.</remarks>
internal sealed class DiscoveryExceedsConnections : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        foreach (var datacenter in topology.Datacenters)
        {
            var queries =
                from searched in Connections.ListDiscoveredThrough(datacenter, topology)
                let instances = new TagIndex(topology.Effects.Catalog.ListInstances(searched.Name))
                from job in monitoring.Jobs
                where job.Searches(searched)
                select CountQueries(job.Selector, instances);
            var needed = queries.Sum();
            var exceeded = Connections
                .Find(datacenter, monitoring, ConnectionPurpose.Discovery)
                .FirstOrDefault(c => needed > c.Limit * CountAgents(c));
            if (exceeded is not { Agent: var agent })
                continue;
            // Over HTTPS, Prometheus sends its requests through a few connections with HTTP/2, but vmagent doesn't.
            var scraper = exceeded.Port == "http" ? "Prometheus or vmagent" : "vmagent";
            report(
                exceeded.LimitSetting?.Span.SpanOr(agent) ?? monitoring.Jobs[0].Span,
                $"To discover services, {scraper} opens {needed} connections, but {agent.Name} allows only "
                    + $"{exceeded.Limit}. Some targets will be missing.",
                $"Set `limits.http_max_conns_per_client` to more than {needed} on the {agent.Role}s of "
                    + $"{datacenter.Name}."
            );
        }
    }

    /// <summary>One blocking query for each selected service, even if the job drops it, and one for the list.</summary>
    private static int CountQueries(ServiceSelector selector, TagIndex instances)
    {
        var selected = instances
            .ListCandidates(selector)
            .Where(instance => selector.Selects(instance) is true)
            .DistinctBy(instance => instance.Name);
        var services = selector.Services.IsEmpty ? selected.Count() : selector.Services.Items.Length;
        return services + (selector.ReadsServiceList ? 1 : 0);
    }

    /// <summary>The number of agents that share the connections of one caller.</summary>
    private static int CountAgents(Connection connection) =>
        connection.Via is var (balancer, listener) && !balancer.PinsCallers(listener) ? listener.Backends.Length : 1;
}
