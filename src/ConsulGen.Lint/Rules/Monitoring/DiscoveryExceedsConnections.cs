namespace ConsulGen.Lint;

/// <remarks>github.com/prometheus/prometheus issue 6959; github.com/hashicorp/consul issue 7527.</remarks>
internal sealed class DiscoveryExceedsConnections()
    : LintRule(
        "discovery-exceeds-connections",
        Severity.Warning,
        "Prometheus needs more connections to an agent than the agent allows"
    )
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        foreach (var datacenter in topology.Datacenters)
        {
            var services = datacenter.Agents.SelectMany(a => a.Services).ToList();
            // One long poll for each service, and one for the list.
            var needed = monitoring.Jobs.Sum(job =>
                1 + services.Where(s => HasTag(s, job.Tag)).Select(s => s.Name).Distinct(StringComparer.Ordinal).Count()
            );
            // With HTTPS, requests share a connection.
            var exceeded = Connections
                .Find(datacenter, monitoring, ConnectionPurpose.Discovery)
                .FirstOrDefault(c => c.Port == "http" && CountPerAgent(c, needed) > c.Limit);
            if (exceeded is not { Agent: var agent })
                continue;
            var count = CountPerAgent(exceeded, needed);
            report(
                exceeded.LimitSetting?.Span.PlaceOr(agent) ?? monitoring.Jobs[0].Span,
                $"To discover services, Prometheus opens {count} connections to {agent.Name}, but this agent allows "
                    + $"only {exceeded.Limit}. Some targets will be missing.",
                $"Set `limits.http_max_conns_per_client` to {needed + 1} or more on the {agent.Role}s of "
                    + $"{datacenter.Name}. Prometheus needs "
                    + $"{needed}{(count < needed ? " in total, which may all go to one agent" : "")}. The extra one "
                    + $"is for another caller."
            );
        }
    }

    /// <summary>A load balancer spreads the connections over its agents.</summary>
    private static int CountPerAgent(Connection connection, int total) =>
        (int)Math.Ceiling((double)total / (connection.Via?.Listener.Backends.Length ?? 1));

    private static bool HasTag(Service service, string tag) =>
        service.Definition["tags"] is ListValue tags && tags.Items.OfType<ScalarValue>().Any(t => t.Text == tag);
}
