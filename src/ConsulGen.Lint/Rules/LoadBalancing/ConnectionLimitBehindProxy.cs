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
            var agents = limited.Select(c => c.Agent).ToList();
            report(
                limited.Key.Listener.Span,
                $"This load balancer can open only {limited.First().Limit} connections to each agent "
                    + $"({HostList.Summarize(agents)}). All its users share this limit, because agents see only the "
                    + $"load balancer's address.",
                $"On these agents, raise `limits.http_max_conns_per_client` to the total that all users need, such as "
                    + $"1000."
            );
        }
    }
}
