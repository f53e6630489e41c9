using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>An address without a port gets the agent's own gossip port: hashicorp/memberlist, ensurePort.</remarks>
internal sealed class JoinWithoutListener : LintRule
{
    private static readonly (string Key, string Port)[] JoinLists =
    [
        ("retry_join", "serf_lan"),
        ("retry_join_wan", "serf_wan"),
        ("start_join", "serf_lan"),
        ("start_join_wan", "serf_wan"),
    ];

    public override void Check(Topology topology, Report report)
    {
        if (!topology.LoadBalancers.Any())
            return;
        foreach (var agent in topology.DistinctConfigs)
            foreach (var (key, port) in JoinLists.Where(list => agent.Ports[list.Port].IsOpen))
                foreach (var item in agent.Config[key].ListItems<ScalarValue>().Where(item => item.Span.Exists))
                    CheckAddress(item, key, agent.Ports[port].Number, topology, report);
    }

    private static void CheckAddress(ScalarValue item, string key, int defaultPort, Topology topology, Report report)
    {
        if (JoinEntry.Parse(item) is not { } entry)
            return;
        var port = entry.Port ?? defaultPort;
        var balancers = topology.LoadBalancers.Where(balancer => balancer.Addresses.Contains(entry.Host)).ToList();
        if (balancers.Count == 0 || balancers.SelectMany(b => topology.MachineOf(b).Hosts).Any(Listens))
            return;
        report(
            item.Span,
            $"Agents can't join through {entry.Host}, because {balancers[0].Name} has no listener on port {port}.",
            $"Remove `{key}`. ConsulGen then lets agents join the servers directly."
        );

        bool Listens(Host host) =>
            host is Agent agent
                ? agent.Ports.SerfLan.Number == port || agent.Ports.SerfWan.Number == port
                : ((LoadBalancer)host).Listeners.Any(listener => listener.Port == port);
    }
}
