using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipBehindProxy : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners)
                if (Consequence(listener.Name.Name) is { } consequence)
                    report(
                        listener.Span,
                        $"The load balancer's listener `{listener.Name.Name}` {consequence}.",
                        "Remove the listener. Agents already have the addresses of the servers in `retry_join`."
                    );
    }

    private static string? Consequence(string port) =>
        port switch
        {
            "serf_lan" or "serf_wan" => "is not needed, because agents must reach each other directly for gossip",
            "server" => "is never used, because clients connect directly to servers",
            _ => null,
        };
}
