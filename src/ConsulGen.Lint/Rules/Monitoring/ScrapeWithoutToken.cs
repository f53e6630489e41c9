using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScrapeWithoutToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { } monitoring || (monitoring.Jobs.IsEmpty && !monitoring.ScrapesAgents))
            return;
        var domains = AclDomain.In(topology);
        if (ScrapeToken.IsUnknownToSome(monitoring, domains))
            report(
                monitoring.TokenFileSpan,
                $"One `token_file` can't work for both {domains[0].Primary} and {domains[1].Primary}, because each has "
                    + $"its own ACL tokens.",
                "Use `${datacenter}` in the path, so that each datacenter has its own file.",
                condition: "several-clusters"
            );
        if (monitoring.TokenFile is not null)
            return;
        // An agent decides about its own metrics, and the servers decide about the catalog.
        var forMetrics =
            from agent in ListAgents(ConnectionPurpose.Scrape)
            where agent.Acl.DeniesByDefault && !AnonymousAccess.FromAgent(agent, FindDatacenter(agent)).ControlsAgent
            select (Decider: agent, Task: "scrape agents");
        var forDiscovery =
            from agent in ListAgents(ConnectionPurpose.Discovery)
            let datacenter = FindDatacenter(agent)
            from decider in InventoryScope.ShowsServers(datacenter) ? datacenter.Servers : [agent]
            where decider.Acl.DeniesByDefault
            select (Decider: decider, Task: "discover services");
        foreach (var (decider, task) in forMetrics.Concat(forDiscovery).DistinctBy(d => d.Decider.Datacenter))
            report(
                decider.SpanOf(decider.Acl.DefaultPolicy),
                $"Prometheus can't {task}, because it has no ACL token.",
                "Set `prometheus.token_file` to a path. The token needs `agent:read`, `node:read` and `service:read`.",
                condition: "no-token"
            );

        Datacenter FindDatacenter(Agent agent) => topology.Datacenters.First(d => d.Name == agent.Datacenter);

        IEnumerable<Agent> ListAgents(ConnectionPurpose purpose) =>
            Connections.Find(topology, purpose).Select(c => c.Agent).Where(agent => !agent.Acl.HasDefaultToken);
    }
}
