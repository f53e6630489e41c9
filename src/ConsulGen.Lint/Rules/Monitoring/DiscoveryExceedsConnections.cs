using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/prometheus/prometheus issue 6959; github.com/hashicorp/consul issue 7527.</remarks>
internal sealed class DiscoveryExceedsConnections : LintRule
{
    /// <summary>Consul's default limit, which the services of Nomad's jobs can exceed.</summary>
    private const int DefaultLimit = 200;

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
            var findsNomadJobs = Connections
                .ListDiscoveredThrough(datacenter, topology)
                .Where(searched => monitoring.Jobs.Any(job => job.Selector.Services.IsEmpty && job.Searches(searched)))
                .Any(searched => searched.Agents.Any(agent => agent.RunsJobs));
            var assumed = findsNomadJobs ? Math.Max(needed, DefaultLimit + 1) : needed;
            var exceeded = Connections
                .Find(datacenter, monitoring, ConnectionPurpose.Discovery)
                .FirstOrDefault(c => assumed > c.Limit * CountAgents(c));
            if (exceeded is not { Agent: var agent })
                continue;
            // Over HTTPS, Prometheus sends its requests through a few connections with HTTP/2, but vmagent doesn't.
            var scraper = exceeded.Port == "http" ? "Prometheus or vmagent" : "vmagent";
            var (opened, verb, advice) = needed > exceeded.Limit * CountAgents(exceeded)
                ? ($"{needed} connections", "will", $"more than {needed}")
                : ("a connection for each service of Nomad's jobs", "can", "1000");
            report(
                exceeded.LimitSetting?.Span.SpanOr(agent) ?? monitoring.Jobs[0].Span,
                $"To discover services, {scraper} opens {opened}, but {agent.Name} allows only "
                    + $"{exceeded.Limit}. Some targets {verb} be missing.",
                $"Set `limits.http_max_conns_per_client` to {advice} on the {agent.Role}s of {datacenter.Name}."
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
