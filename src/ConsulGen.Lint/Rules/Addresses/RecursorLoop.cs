using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RecursorLoop : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var forwarders = topology
            .Agents.Where(a => a.Recursors is { Items.Length: > 0 } && Listening.IsOpen(a, "dns"))
            .ToLookup(a => (a.Address, a.Ports.Dns.Number));
        foreach (var agent in topology.Agents.Where(a => a.Ports.Dns.IsOpen))
            if (agent.Recursors is { Items.Length: > 0 } list && Listening.BindsOf(agent, "dns") is { } binds)
                foreach (var item in list.Items.OfType<ScalarValue>())
                    if (
                        JoinEntry.Parse(item) is { } recursor
                        && (CauseOfLoop(topology, agent, binds, recursor) ?? FindMutual(forwarders, agent, recursor))
                            is { } cause
                    )
                        report(
                            agent.SpanOf(item),
                            $"`recursors` contains {item.Text.Truncate()}, {cause}. Queries for external "
                                + $"names loop thousands of times per second.",
                            "Replace it with the address of a DNS server outside Consul, such as your network's "
                                + "resolver."
                        );
    }

    private static string? CauseOfLoop(Topology topology, Agent agent, ImmutableArray<string> binds, JoinEntry recursor)
    {
        var port = recursor.Port ?? DnsService.StandardPort;
        if (port == agent.Ports.Dns.Number && ListensOn(agent, binds, recursor.Host))
            return "where the agent itself listens for DNS";
        return
            topology.LoadBalancers.FirstOrDefault(b =>
                (recursor.Host == b.Address || recursor.Host == b.PublicAddress)
                && b.Listeners.Any(l => l.Name.Name == "dns" && l.Port == port && l.Backends.Contains(agent))
            )
                is { } balancer
            ? $"where {balancer.Name} forwards queries back to the agent"
            : null;
    }

    /// <remarks>github.com/hashicorp/consul issue 2328.</remarks>
    private static string? FindMutual(ILookup<(string, int), Agent> forwarders, Agent agent, JoinEntry recursor) =>
        forwarders[(recursor.Host, recursor.Port ?? DnsService.StandardPort)].FirstOrDefault() is { } other
        && other.Datacenter != agent.Datacenter
        && other.Recursors is { } list
        && list.Items.Any(i =>
            JoinEntry.Parse(i) is { } back
            && back.Host == agent.Address
            && (back.Port ?? DnsService.StandardPort) == agent.Ports.Dns.Number
        )
        && Listening.IsOpen(agent, "dns")
            ? $"where {other.Name} forwards queries back to {agent.Name}"
            : null;

    private static bool ListensOn(Agent agent, ImmutableArray<string> binds, string host) =>
        binds.Any(bind =>
            Address.IsAny(bind)
                ? Address.IsLoopback(host) || host == agent.Address || host == agent.AdvertisedAddress
                : bind == host || (bind == "localhost" && Address.IsLoopback(host))
        );
}
