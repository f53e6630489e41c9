using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScrapeWithoutToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { } monitoring || (monitoring.Jobs.IsEmpty && !monitoring.ScrapeAgents))
            return;
        var domains = AclDomain.In(topology);
        if (ScrapeToken.IsUnknownToSome(monitoring, domains))
            report(
                monitoring.TokenFileSpan,
                $"One `token_file` can't work for both {domains[0].Primary} and {domains[1].Primary}, because each has "
                    + $"its own ACL tokens.",
                "Use `${datacenter}` in the path, so that each datacenter has its own file."
            );
        if (monitoring.TokenFile is not null)
            return;
        var denied = Connections
            .Find(topology, monitoring.ScrapeAgents ? ConnectionPurpose.Scrape : ConnectionPurpose.Discovery)
            .Where(c => c.DenyingPolicy is not null);
        foreach (var connection in denied.DistinctBy(c => c.Agent.Datacenter))
            report(
                connection.Agent.SpanOf(connection.DenyingPolicy),
                $"Prometheus can't {(monitoring.ScrapeAgents ? "scrape agents" : "discover services")}, "
                    + $"because it has no ACL token.",
                "Set `prometheus.token_file` to a path. The token needs `agent:read`, `node:read` and `service:read`."
            );
    }
}
