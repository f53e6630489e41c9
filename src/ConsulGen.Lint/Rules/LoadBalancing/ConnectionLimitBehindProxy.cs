using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ConnectionLimitBehindProxy : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var listeners = Connections
            .Find(topology, ConnectionPurpose.Forwarding)
            .Where(c => c is { Limit: not null, LimitSetting: null, IsUnreachable: false })
            .GroupBy(c => c.Via.GetValueOrDefault());
        // Load balancers of a group share the list.
        foreach (var limited in listeners.DistinctBy(l => l.Key.Listener.Span))
        {
            report.ForHosts(
                limited.Select(c => c.Agent),
                _ => limited.Key.Listener.Span,
                hosts => $"This load balancer can open only {limited.First().Limit} connections to each agent "
                    + $"({hosts}). All its users share this limit, because agents see only the "
                    + $"load balancer's address.",
                $"On these hosts, raise `agent.limits.http_max_conns_per_client` to what all users need, such as "
                    + $"1000.",
                condition: "listener"
            );
        }

        // The site of a load balancer uses the agents of a listener, for which there is a finding already.
        var sites =
            from agent in topology.Agents
            where SiteUpstream.Find(agent) is not null && HttpApi.FromAgent(agent)!.Socket is null
            let connection = new Connection(ConnectionPurpose.Forwarding, agent, SiteUpstream.Find(agent)!.Scheme)
            where connection is { Limit: not null, LimitSetting: null }
            group connection by agent.Site!.Span;
        foreach (var limited in sites)
            report.ForHosts(
                limited.Select(c => c.Agent),
                _ => limited.Key,
                hosts => $"This site can open only {limited.First().Limit} connections to its agent "
                    + $"({hosts}). All its users share this limit "
                    + $"with the programs on the host, because the agent sees only one address.",
                $"Beside `site`, set `agent.limits.http_max_conns_per_client` to the total that all users need, such "
                    + $"as 1000.",
                condition: "site"
            );
    }
}
