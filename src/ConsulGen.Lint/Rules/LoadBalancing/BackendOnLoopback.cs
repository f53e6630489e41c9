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
            report(
                listener.Span,
                $"The load balancer {balancer.Name} can't reach the `{name}` port of "
                    + $"{HostList.Summarize([.. agents])}, because that port listens on "
                    + $"{Listening.Describe(agents.First(), name)}.",
                name is "server" or "serf_lan" or "serf_wan"
                    ? "Set `bind_addr` to the host's address."
                    : $"On the {listener.Role.Key}, set `client_addr` (or `addresses.{name}`) to `\"127.0.0.1 "
                        + $"${{address}}\"`. This opens the port to the network, so protect it with ACLs or a firewall."
            );
        }
    }
}
