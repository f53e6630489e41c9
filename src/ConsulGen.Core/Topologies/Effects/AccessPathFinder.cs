using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Finds each way from the network to the ports for the API, RPC and gossip of a datacenter.</summary>
internal sealed class AccessPathFinder(Datacenter datacenter, Connections connections)
{
    private static readonly string[] Ports = ["server", "http", "https", "serf_lan", "serf_wan"];

    /// <summary>The agents' own ports come first, then the listeners of load balancers, and then the sites.</summary>
    public ImmutableArray<AccessPath> Find() =>
        [
            .. datacenter.Agents.SelectMany(FindDirect),
            .. datacenter.LoadBalancers.SelectMany(FindThroughListeners),
            .. datacenter.Hosts.SelectMany(FindThroughSite),
        ];

    private IEnumerable<AccessPath> FindDirect(Agent agent) =>
        from port in Ports
        where agent.Ports[port].IsOpen
        // An unknown address counts as on the network, because a template usually selects a network interface.
        where Listening.IsOpen(agent, port) || !Listening.IsKnown(agent, port)
        let audience = FindAudience(agent, port)
        where audience is not null
        select Create(agent, port, audience.Value, Listening.SpanOf(agent, port));

    private IEnumerable<AccessPath> FindThroughListeners(LoadBalancer balancer) =>
        from listener in balancer.Listeners
        let port = listener.Name.Name
        where Ports.Contains(port) && !listener.Binds.All(Address.IsLoopback)
        let audience = FindAudience(balancer, port)
        where audience is not null
        from agent in listener.Backends
        where !Listening.IsLocalOnly(agent, port)
        select Create(agent, port, audience.Value, listener.Span) with { Entrance = balancer, Listener = listener };

    /// <remarks>ConsulGen's firewall has no rule for the ports of a site.</remarks>
    private IEnumerable<AccessPath> FindThroughSite(Host host)
    {
        if (host.Site is not { } site || SiteUpstream.Find(host) is not { } upstream)
            return [];
        var audience = site.RestrictsAddresses ? Audience.Listed : Audience.Anyone;
        return upstream.Agents.Select(agent =>
            Create(agent, upstream.Scheme, audience, site.Span) with { Entrance = host, Site = site }
        );
    }

    private AccessPath Create(Agent agent, string port, Audience audience, SourceSpan span)
    {
        var access = port switch
        {
            "http" or "https" => AnonymousAccess.FromAgent(agent, datacenter),
            "server" => AnonymousAccess.FromAgent(agent, datacenter) with { ControlsAgent = false },
            _ => default,
        };
        return new(agent, port, audience, access, span);
    }

    /// <returns>Null if the host's firewall lets nobody connect.</returns>
    private Audience? FindAudience(Host host, string port)
    {
        if (host.Firewall is null)
            return Audience.Anyone;
        var callers = connections.OpenPortsOf(host).FirstOrDefault(open => open.Name == port)?.From ?? [];
        if (callers.Any(group => group.IncludesInternet))
            return Audience.Anyone;
        if (Connections.ToServers.Contains(port) && !datacenter.Networks.IsEmpty)
            return Audience.Networks;
        if (callers.Any(group => group.IsFromAllowList))
            return Audience.Listed;
        return callers.IsEmpty ? null : Audience.Members;
    }
}
