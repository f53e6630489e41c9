using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScrapeUnreachableAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { } monitoring)
            return;
        foreach (var pool in topology.Pools.Where(p => monitoring.Scrapes(p) && !p.IsServer && p.Services.IsEmpty))
            report(
                pool.Span,
                $"Prometheus can't find the machines of {pool.Name}, because it discovers only nodes with a service.",
                "Add a service to the pool, such as `node-exporter`.",
                condition: "pool"
            );
        // backend-on-loopback reports agents behind a load balancer.
        var asked = topology.Datacenters.SelectMany(d => monitoring.FindLocalAgents(d)).ToList();
        var local = Connections
            .Find(topology, monitoring.ScrapesAgents ? ConnectionPurpose.Scrape : ConnectionPurpose.Discovery)
            .Where(c => c is { Via: null, IsUnreachable: true } && ClientAddress.FindEmpty(c.Agent) is null)
            .Where(c => monitoring.LocalAddressOf(c.Agent, c.Port) is null)
            .Where(c => monitoring.ScrapesAgents || !asked.Contains(c.Agent, ReferenceEqualityComparer.Instance))
            .ToList();
        if (local.Count == 0)
            return;
        // One finding for all agents, because one setting causes all of them.
        var first = local[0].Agent;
        var name = local[0].Port;
        var needsHttps = name == "http" && first.Security.Tls is not null;
        var start = monitoring.ScrapesAgents || asked.Count > 0
            ? "Set"
            : "Add each Prometheus machine as a client, and list it in `prometheus.address`. Or set";
        report.ForHosts(
            local.Select(c => c.Agent),
            agent => Listening.SpanOf(agent, name).SpanOr(agent),
            hosts => $"Prometheus can't {(monitoring.ScrapesAgents ? "scrape" : "discover services from")} "
                + $"{hosts}, because {name.ToUpperInvariant()} listens "
                + $"on {Listening.Describe(hosts.First, name)}.",
            start
                + (needsHttps ? " `tls.https: true` and `agent.addresses.https`" : $" `agent.addresses.{name}`")
                + " to `\"127.0.0.1 ${address}\"`. This opens the whole API to the network, so protect it with ACLs or "
                + "`firewall: nftables`."
                + (monitoring.ScrapesAgents ? "" : $" You can also add `{name}` to a load balancer."),
            condition: "loopback"
        );
    }
}
