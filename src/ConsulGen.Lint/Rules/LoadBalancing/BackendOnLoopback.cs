using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BackendOnLoopback : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var unreachable = Connections.Find(topology, ConnectionPurpose.Forwarding).Where(c => c.IsUnreachable);
        foreach (var agents in unreachable.GroupBy(c => c.Via.GetValueOrDefault(), c => c.Agent))
        {
            var (balancer, listener) = agents.Key;
            var name = listener.Name.Name;
            report.ForHosts(
                agents,
                _ => listener.Span,
                hosts => $"The load balancer {balancer.Name} can't reach the `{name}` port of "
                    + $"{hosts}, because that port listens on "
                    + $"{Listening.Describe(hosts.First, name)}.",
                ReferenceEquals(listener, balancer.SiteRoute)
                    ? $"Set `ui: true` on the {listener.Role.Key}. This opens their API to the network, so protect it "
                        + "with ACLs or `firewall: nftables`."
                    : Advise(agents.First(), listener)
            );
        }
    }

    private static string Advise(Agent agent, Listener listener)
    {
        var name = listener.Name.Name;
        var role = listener.Role.Key;
        if (name is "server" or "serf_lan" or "serf_wan")
            return "Set `bind_addr` to the host's address.";
        if (name == "http" && (agent.Ports.Https.IsOpen || (agent.Tls.IsOn && agent.Acl.IsOn)))
            return $"Forward HTTPS: `listeners: {{ {role}: [https] }}`. Plain HTTP would send tokens in clear text.";
        return $"On the {role}, set `agent.addresses.{name}` to `\"127.0.0.1 ${{address}}\"`. This opens the port to "
            + "the network, so protect it with ACLs or `firewall: nftables`.";
    }
}
