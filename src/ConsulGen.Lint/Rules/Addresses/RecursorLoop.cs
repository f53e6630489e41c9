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
        {
            if (agent.Recursors is not { Items.IsEmpty: false } recursors)
                continue;
            if (Listening.BindsOf(agent, "dns") is not { } binds)
                continue;
            foreach (var item in recursors.Items.OfType<ScalarValue>())
            {
                if (JoinEntry.Parse(item) is not { } recursor)
                    continue;
                var cause = FindLoop(topology, agent, binds, recursor) ?? FindMutualLoop(forwarders, agent, recursor);
                if (cause is null)
                    continue;
                report(
                    agent.SpanOf(item),
                    $"`recursors` contains {item.Text.Truncate()}, {cause}. Queries for external "
                        + $"names loop thousands of times per second.",
                    "Replace it with the address of a DNS server outside Consul, such as your network's resolver."
                );
            }
        }
    }

    private static int PortOf(JoinEntry recursor) => recursor.Port ?? DnsService.StandardPort;

    /// <summary>Describes a recursor that is the agent itself, or a load balancer in front of it.</summary>
    private static string? FindLoop(Topology topology, Agent agent, ImmutableArray<string> binds, JoinEntry recursor)
    {
        var port = PortOf(recursor);
        if (port == agent.Ports.Dns.Number && ListensOn(agent, binds, recursor.Host))
            return "where the agent itself listens for DNS";
        foreach (var balancer in topology.LoadBalancers)
        {
            if (recursor.Host != balancer.Address && recursor.Host != balancer.PublicAddress)
                continue;
            if (balancer.Listeners.Any(l => l.Name.Name == "dns" && l.Port == port && l.Backends.Contains(agent)))
                return $"where {balancer.Name} forwards queries back to the agent";
        }

        return null;
    }

    /// <summary>Describes a recursor in another datacenter that has the agent as its own recursor.</summary>
    /// <remarks>github.com/hashicorp/consul issue 2328.</remarks>
    private static string? FindMutualLoop(ILookup<(string, int), Agent> forwarders, Agent agent, JoinEntry recursor)
    {
        var other = forwarders[(recursor.Host, PortOf(recursor))].FirstOrDefault();
        if (other?.Recursors is not { } recursors || other.Datacenter == agent.Datacenter)
            return null;
        if (!recursors.Items.Any(IsAgent) || !Listening.IsOpen(agent, "dns"))
            return null;
        return $"where {other.Name} forwards queries back to {agent.Name}";

        bool IsAgent(Value item) =>
            JoinEntry.Parse(item) is { } entry
            && entry.Host == agent.Address
            && PortOf(entry) == agent.Ports.Dns.Number;
    }

    private static bool ListensOn(Agent agent, ImmutableArray<string> binds, string host)
    {
        var isLoopback = Address.IsLoopback(host);
        var isOwn = isLoopback || host == agent.Address || host == agent.AdvertisedAddress;
        return binds.Any(bind => Address.IsAny(bind) ? isOwn : bind == host || (bind == "localhost" && isLoopback));
    }
}
