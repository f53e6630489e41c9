using System.Diagnostics;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Finds each way from the network to the ports that a datacenter's agents open.</summary>
internal sealed class AccessPathFinder(Datacenter datacenter, Connections connections)
{
    private const string ForProxies = "A proxy opens these ports, and requires a certificate of the mesh.";
    private const string ForChecks = "A proxy opens these ports, and forwards only the paths of health checks.";

    /// <summary>The keys of Consul's <c>ports</c> that have no path, each with the reason.</summary>
    public static readonly ImmutableDictionary<string, string> LeftOut =
    [
        new("dns", "Queries are meant for everyone who can connect. They carry no token, and change nothing."),
        new("sidecar_min_port", ForProxies),
        new("sidecar_max_port", ForProxies),
        new("proxy_min_port", ForProxies),
        new("proxy_max_port", ForProxies),
        new("expose_min_port", ForChecks),
        new("expose_max_port", ForChecks),
    ];

    public static readonly ImmutableArray<string> Ports = [.. PortName.All.Select(p => p.Name).Except(LeftOut.Keys)];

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
        let path = Create(agent, port, audience ?? Audience.Members, Listening.SpanOf(agent, port))
        let isOpen = IsOpenDespiteFirewall(path)
        where audience is not null || isOpen
        select isOpen ? path with { Audience = Audience.Anyone } : path;

    private IEnumerable<AccessPath> FindThroughListeners(LoadBalancer balancer) =>
        from listener in balancer.Listeners
        let port = listener.Name.Name
        where Ports.Contains(port) && !listener.Binds.All(Address.IsLoopback)
        let audience = FindAudience(balancer, port)
        where audience is not null
        from agent in listener.Backends
        where !Listening.IsLocalOnly(agent, port)
        let path = Create(agent, port, audience.Value, listener.Span) with { Entrance = balancer, Listener = listener }
        select IsOpenDespiteFirewall(path) ? path with { Audience = Audience.Anyone } : path;

    /// <summary>
    /// Whether only the host's own rules, which are unknown, could keep a stranger out. A port at which ACLs deny
    /// strangers keeps its listed callers, because only they send tokens there.
    /// </summary>
    private static bool IsOpenDespiteFirewall(AccessPath path) =>
        path.Entrance.Firewall is { DeniesOthers: false } && (path.Access.IsOpen || !(path.IsApi || path.IsGrpc));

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
            "http" or "https" or "grpc" or "grpc_tls" => AnonymousAccess.FromAgent(agent, datacenter),
            "server" => AnonymousAccess.FromAgent(agent, datacenter) with { ControlsAgent = false },
            "serf_lan" or "serf_wan" => default,
            _ => throw new UnreachableException($"The model of strangers lacks the port `{port}`."),
        };
        return new(agent, port, audience, access, span);
    }

    /// <returns>Null if the host's firewall has a rule for nobody.</returns>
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
