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
            var jobs = topology.Effects.Lookups.Where(lookup =>
                lookup.Kind == LookupKind.ScrapeJob && lookup.Datacenter == datacenter.Name
            );
            // One blocking query for each service, and one for the list.
            var needed = jobs.Sum(job => 1 + job.Answer.Instances.DistinctBy(instance => instance.Name).Count());
            // Only plain HTTP can exceed the limit. With HTTPS, requests share a connection.
            var exceeded = Connections
                .Find(datacenter, monitoring, ConnectionPurpose.Discovery)
                .FirstOrDefault(c => c.Port == "http" && needed > c.Limit * CountAgents(c));
            if (exceeded is { Agent: var agent })
                report(
                    exceeded.LimitSetting?.Span.SpanOr(agent) ?? monitoring.Jobs[0].Span,
                    $"To discover services, Prometheus opens {needed} connections, but {agent.Name} allows only "
                        + $"{exceeded.Limit}. Some targets will be missing.",
                    $"Set `limits.http_max_conns_per_client` to more than {needed} on the {agent.Role}s of "
                        + $"{datacenter.Name}."
                );
        }
    }

    /// <summary>The number of agents that share the connections of one caller.</summary>
    private static int CountAgents(Connection connection) =>
        connection.Via is var (balancer, listener) && !balancer.PinsCallers(listener) ? listener.Backends.Length : 1;
}
