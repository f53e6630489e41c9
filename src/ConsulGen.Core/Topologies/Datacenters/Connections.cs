using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// All network connections of a topology: gossip between all agents of a datacenter, their calls to its servers, both
/// between the servers of joined datacenters, the mesh, load balancers, Prometheus, backups and the playbook. Source:
/// Consul's documentation "Required ports" and "Architecture".
/// </summary>
public sealed class Connections
{
    private static readonly Derived<Connections> Shared = new(topology => new Connections(topology));

    private readonly Topology _topology;
    private readonly Dictionary<string, DatacenterCallers> _groups;
    private readonly Callers? _prometheus;
    private readonly Lazy<Callers> _everyAgent;
    private readonly ConcurrentDictionary<AllowedSources, Callers> _allowed = new(ReferenceEqualityComparer.Instance);

    private Connections(Topology topology)
    {
        _topology = topology;
        var pools = WanPool.Find(topology).ToList();
        _groups = topology.Datacenters.ToDictionary(
            d => d.Name,
            d => new DatacenterCallers(
                topology,
                d,
                [.. pools.Where(p => p.Members.Contains(d)).SelectMany(p => p.Members).Distinct()]
            )
        );
        _everyAgent = new(() => Callers.FromAgents("agents", "all agents", topology, topology.Agents));
        if (topology.Monitoring is { } monitoring)
            _prometheus = new Callers("prometheus", "Prometheus", monitoring.Addresses);
    }

    /// <summary>The ports that the agents of a datacenter use on its servers.</summary>
    public static ImmutableArray<string> ToServers { get; } = ["server", "serf_lan"];

    /// <summary>The ports that servers of different datacenters use.</summary>
    public static ImmutableArray<string> AcrossDatacenters { get; } = ["server", "serf_wan"];

    /// <summary>Creates the connections once for each topology.</summary>
    public static Connections ForTopology(Topology topology) => Shared.For(topology);

    /// <summary>The connections from programs of the bundle to the agents of all datacenters.</summary>
    public static IEnumerable<Connection> Find(Topology topology, ConnectionPurpose purpose) =>
        topology
            .Datacenters.Where(d => purpose != ConnectionPurpose.Discovery || ServiceDiscovery.IsAsked(d, topology))
            .SelectMany(d => Find(d, topology.Monitoring, purpose));

    /// <summary>The datacenters whose services Prometheus looks up at the hosts of this one.</summary>
    public static IEnumerable<Datacenter> ListDiscoveredThrough(Datacenter asked, Topology topology) =>
        topology.Datacenters.Where(d => ServiceDiscovery.FindAsked(d, topology).Name == asked.Name);

    /// <summary>The connections from programs of the bundle to the agents of one datacenter.</summary>
    public static IEnumerable<Connection> Find(Datacenter datacenter, Monitoring? monitoring, ConnectionPurpose purpose)
    {
        return purpose switch
        {
            ConnectionPurpose.Forwarding => datacenter.LoadBalancers.SelectMany(b => Through(b, b.Routes)),
            ConnectionPurpose.LeaderCheck => datacenter.LoadBalancers.SelectMany(b =>
                Through(b, b.Listeners.Where(l => ChecksLeader(b, l)))
            ),
            ConnectionPurpose.Backup => Locally(datacenter.Servers.Where(s => s.ActiveBackup is not null)),
            ConnectionPurpose.Deployment => Locally(datacenter.Servers.Where(s => s.IsManaged)),
            ConnectionPurpose.Scrape => Scraping(),
            ConnectionPurpose.Discovery when monitoring is { Jobs.IsEmpty: false } =>
                ServiceDiscovery.FindEndpoints(datacenter, monitoring).SelectMany(ToEndpoint),
            _ => [],
        };

        IEnumerable<Connection> Scraping()
        {
            foreach (var agent in datacenter.Agents)
                if (FindScrapedPort(agent, monitoring) is { } port)
                    yield return new Connection(purpose, agent, port);
        }

        IEnumerable<Connection> ToEndpoint(ServiceDiscovery endpoint) =>
            endpoint.Host is LoadBalancer balancer
                ? Through(balancer, balancer.Listeners.Where(l => l.Port == endpoint.Port))
                : [new(purpose, (Agent)endpoint.Host, endpoint.Scheme)];

        IEnumerable<Connection> Through(LoadBalancer balancer, IEnumerable<Listener> listeners) =>
            listeners.SelectMany(l => l.Backends, (l, a) => new Connection(purpose, a, l.Name.Name, (balancer, l)));

        IEnumerable<Connection> Locally(IEnumerable<Agent> agents) =>
            agents.Select(a => new Connection(purpose, a, a.Ports.Http.IsOpen ? "http" : "https"));
    }

    /// <summary>
    /// Whether the health check asks the agents for their leader, instead of only connecting. haproxy has no client
    /// certificate, and keepalived asks only without TLS.
    /// </summary>
    public static bool ChecksLeader(LoadBalancer balancer, Listener listener) =>
        listener.Name.Name switch
        {
            "http" => balancer.Kind.ChecksHealth || balancer.Vip is not null,
            "https" => balancer.Kind.ChecksHealth
                && listener.Backends.All(a => a.Tls.VerifyIncoming(TlsSettings.Https) is null),
            _ => false,
        };

    /// <summary>
    /// The open ports of Consul or a load balancer on the host, in the order of <see cref="PortName.All"/>.
    /// </summary>
    public IEnumerable<OpenPort> OpenPortsOf(Host host)
    {
        var openings = host switch
        {
            Agent agent => ListOpenPorts(agent).Concat(ListProxyPorts(agent)),
            LoadBalancer balancer => ListOpenPorts(balancer),
        };
        return openings.Select(o => o with { From = [.. o.From.Where(p => p.IsAnyone || !p.Sources.IsEmpty)] });
    }

    /// <summary>
    /// Open ports of other hosts on the same machine with the same numbers as the host's. An agent on a loopback
    /// address and a load balancer can share a port, but a firewall sees only its number.
    /// </summary>
    public IEnumerable<OpenPort> OpenPortsBeside(Host host)
    {
        var others = _topology.MachineOf(host).Hosts.Where(h => !ReferenceEquals(h, host)).ToList();
        if (others.Count == 0)
            return [];
        var own = OpenPortsOf(host).ToList();
        return others.SelectMany(OpenPortsOf).Where(o => own.Exists(p => p.Port <= o.LastPort && o.Port <= p.LastPort));
    }

    /// <summary>Whether Prometheus connects to the port.</summary>
    public bool IsScraped(Host host, string port)
    {
        if (_topology.Monitoring is not { } monitoring)
            return false;
        if (host is Agent agent && FindScrapedPort(agent, monitoring) == port)
            return true;
        return !monitoring.Jobs.IsEmpty && _groups[host.Datacenter].Asked.Contains((host.Name, port));
    }

    private static string? FindScrapedPort(Agent agent, Monitoring? monitoring) =>
        monitoring?.Scrapes(agent) is true && agent.Address.Length > 0 ? MetricsPort.Find(agent) : null;

    private IEnumerable<OpenPort> ListOpenPorts(Agent agent)
    {
        var side = _groups[agent.Datacenter];
        foreach (var name in PortName.All)
        {
            var port = agent.Ports[name.Name].Number;
            if (port <= 0)
                continue;
            var callers = new List<Callers>();
            // The servers of a pool have no known addresses, so their WAN port is open to the whole datacenter.
            if (name.Name is "server" or "serf_lan" || (name.Name is "serf_wan" && agent.Pool is not null))
                callers.Add(side.Agents);
            // In the WAN pool, servers also probe the others of their own datacenter, at their WAN addresses.
            if (name.Name is "serf_wan")
                callers.Add(
                    side.WanServers.Sources.Length > side.Servers.Sources.Length ? side.WanServers : side.Servers
                );
            if (AcrossDatacenters.Contains(name.Name) && agent.IsServer && !agent.Mesh.FederatesThroughGateways)
                callers.AddRange(side.ServersElsewhere(_groups));
            if (name.Name == PeeringSide.Port && agent.IsServer)
                callers.AddRange(
                    from peering in PeeringSide.Find(_topology)
                    where peering.Local.Name == agent.Datacenter && !peering.Dials
                    select _groups[peering.Peer.Name].WanServers
                );
            if (side.Balancers.TryGetValue((name.Name, agent.IsServer), out var balancers))
                callers.Add(balancers);
            if (_prometheus is not null && IsScraped(agent, name.Name))
                callers.Add(_prometheus);
            callers.AddRange(Allowed(agent, name.Name));
            yield return new OpenPort(name.Name, port, port, name.Udp, [.. callers]);
        }
    }

    private IEnumerable<OpenPort> ListOpenPorts(LoadBalancer balancer)
    {
        foreach (var listener in balancer.Listeners.DistinctBy(l => l.Port))
        {
            var name = listener.Name.Name;
            var from = Allowed(balancer, name).ToList();
            if (name is "server" or "serf_lan" or "serf_wan")
                from.Insert(0, _everyAgent.Value);
            // By default, load balancers accept everyone. An explicit list replaces that.
            else if (from.Count == 0)
                from.Add(Callers.Anyone);
            else if (_prometheus is not null && IsScraped(balancer, name))
                from.Insert(0, _prometheus);
            yield return new OpenPort(name, listener.Port, listener.Port, balancer.AnswersUdp(listener), [.. from]);
        }
    }

    private IEnumerable<Callers> Allowed(Host host, string port)
    {
        foreach (var allowed in host.Firewall?.Allowed ?? [])
        {
            if (allowed.Port != port)
                continue;
            yield return _allowed.GetOrAdd(allowed, a =>
                a.IsAnyone ? Callers.Anyone : new Callers("allowed_" + a.Port, string.Join(", ", a.Sources), a.Sources)
            );
        }
    }

    /// <summary>
    /// The public ports of sidecars and gateways. If Consul chooses a sidecar's port, the whole range
    /// (agent/config/default.go).
    /// </summary>
    private IEnumerable<OpenPort> ListProxyPorts(Agent agent)
    {
        foreach (var proxy in ServiceMesh.ForTopology(_topology).ProxiesOf(agent))
            foreach (var port in proxy.PublicListeners.Select(listener => listener.Port).Distinct())
                yield return new OpenPort(OpenPort.Proxies, port, port, false, ListCallers(agent, proxy));

        if (PortRange.Sidecars.CountFor(agent) == 0)
            yield break;
        if (!agent.Services.Any(service => PortRange.IsChosenByConsul(service.Definition)))
            yield break;
        var (first, last) = PortRange.Sidecars.Find(agent);
        yield return new OpenPort(OpenPort.Proxies, first, last, false, ListSidecarCallers(agent));
    }

    private ImmutableArray<Callers> ListCallers(Agent agent, MeshProxy proxy)
    {
        // Callers outside the inventory use gateways too, so accept anyone unless `firewall.allow` lists the callers.
        if (proxy.IsGateway && !Allowed(agent, OpenPort.Proxies).Any())
            return [Callers.Anyone];
        var callers = ListSidecarCallers(agent);
        return proxy.IsMeshGateway ? callers.Add(_groups[agent.Datacenter].GatewayCallers) : callers;
    }

    private ImmutableArray<Callers> ListSidecarCallers(Agent agent) =>
        [_groups[agent.Datacenter].Agents, _groups[agent.Datacenter].Callers, .. Allowed(agent, OpenPort.Proxies)];

    /// <summary>The groups of callers that a datacenter has.</summary>
    private sealed class DatacenterCallers(Topology topology, Datacenter datacenter, ImmutableArray<Datacenter> pool)
    {
        private readonly Lazy<Callers> _callers = new(() =>
            Callers.FromAgents(
                "callers_" + datacenter.Name,
                "callers in other datacenters",
                topology,
                ServiceMesh.ForTopology(topology).ListCallers(datacenter.Name)
            )
        );

        private readonly Lazy<Callers> _gatewayCallers = new(() =>
            Callers.FromAgents(
                "gateway_callers_" + datacenter.Name,
                "callers of mesh gateways",
                topology,
                ServiceMesh.ForTopology(topology).ListGatewayCallers(datacenter.Name)
            )
        );

        private readonly Lazy<Callers> _agents = new(() =>
            datacenter.Networks.IsEmpty
                ? Callers.FromHosts(
                    "agents_" + datacenter.Name,
                    "agents of " + datacenter.Name,
                    datacenter.Agents,
                    isNear: true
                )
                : new Callers("agents_" + datacenter.Name, "networks of " + datacenter.Name, datacenter.Networks)
        );

        public Callers Agents => _agents.Value;

        public Callers Servers { get; } =
            Callers.FromHosts(
                "servers_" + datacenter.Name,
                "servers of " + datacenter.Name,
                datacenter.Servers,
                isNear: true
            );

        /// <summary>
        /// Hosts in other datacenters whose proxies call services here. Without gateways, they connect to the
        /// sidecars directly.
        /// </summary>
        public Callers Callers => _callers.Value;

        /// <summary>The other hosts elsewhere that connect to mesh gateways here.</summary>
        public Callers GatewayCallers => _gatewayCallers.Value;

        /// <summary>The servers with their WAN addresses.</summary>
        public Callers WanServers { get; } =
            Callers.FromHosts(
                "far_servers_" + datacenter.Name,
                "servers of " + datacenter.Name,
                datacenter.Servers,
                isNear: false
            );

        /// <summary>The load balancers in front of each port, for servers and for clients.</summary>
        public Dictionary<(string Port, bool IsServer), Callers> Balancers { get; } = FindBalancers(datacenter);

        /// <summary>The hosts and ports that Prometheus uses for service discovery.</summary>
        public HashSet<(string Host, string Port)> Asked { get; } =
            topology.Monitoring is not null && ServiceDiscovery.IsAsked(datacenter, topology)
                ? ServiceDiscovery
                    .FindEndpoints(datacenter, topology.Monitoring)
                    .Select(endpoint => (endpoint.Host.Name, endpoint.Scheme))
                    .ToHashSet()
                : [];

        public IEnumerable<Callers> ServersElsewhere(Dictionary<string, DatacenterCallers> sides) =>
            pool.Where(d => d.Name != datacenter.Name && !datacenter.Servers.All(s => s.Mesh.FederatesThroughGateways))
                .Select(d => sides[d.Name].WanServers);

        private static Dictionary<(string Port, bool IsServer), Callers> FindBalancers(Datacenter datacenter)
        {
            var byPort =
                from balancer in datacenter.LoadBalancers
                from listener in balancer.Routes
                group balancer by (listener.Name.Name, listener.Role == Role.Server);
            var id = "balancers_" + datacenter.Name;
            var title = "load balancers of " + datacenter.Name;
            return byPort.ToDictionary(hosts => hosts.Key, hosts => Callers.FromHosts(id, title, hosts, isNear: true));
        }
    }
}

/// <summary>An open port of Consul, or a range of ports, and who connects to it.</summary>
/// <param name="Name">Consul's name of the port, or <see cref="Proxies"/> for sidecars and gateways.</param>
/// <param name="From">Empty if only the host itself connects.</param>
public sealed record OpenPort(string Name, int Port, int LastPort, bool Udp, ImmutableArray<Callers> From)
{
    public const string Proxies = "proxies";

    public string Ports =>
        Port == LastPort
            ? Port.ToString(CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{Port}-{LastPort}");

    /// <remarks>Comparing references is enough, because a topology has one object for each group of callers.</remarks>
    public bool Equals(OpenPort? other) =>
        other is not null
        && (Name, Port, LastPort, Udp) == (other.Name, other.Port, other.LastPort, other.Udp)
        && From.SequenceEqual(other.From, ReferenceEquals);

    public override int GetHashCode() => HashCode.Combine(Port, LastPort, From.IsEmpty ? null : From[0].Id);
}

/// <summary>A group of hosts or addresses that connect to the same ports.</summary>
/// <param name="Id">A word that identifies the group in all firewalls.</param>
/// <param name="Name">For comments and messages, such as "servers of dc1".</param>
/// <param name="Sources">IP addresses and networks. Empty for <see cref="Anyone"/>.</param>
public sealed record Callers(string Id, string Name, ImmutableArray<string> Sources)
{
    private readonly Lazy<ImmutableArray<string>> _networks = new(() => [.. Network.Aggregate(Sources)]);

    // The largest private network is fc00::/7.
    private readonly Lazy<bool> _hasHugeNetwork = new(() => Sources.Any(s => Network.Parse(s)?.PrefixLength < 7));

    public static readonly Callers Anyone = new("anyone", "anyone", []);

    /// <summary>The sources as the smallest possible list of networks.</summary>
    public ImmutableArray<string> Networks => _networks.Value;

    public bool IsAnyone => ReferenceEquals(this, Anyone);

    public bool IsPrometheus => Id == "prometheus";

    /// <summary>Whether its sources are those of <c>firewall.allow</c>.</summary>
    public bool IsFromAllowList => Id.StartsWith("allowed_", StringComparison.Ordinal);

    /// <summary>Whether it is anyone, or has a network that is larger than each private one.</summary>
    public bool IncludesInternet => IsAnyone || _hasHugeNetwork.Value;

    /// <summary>Names a group of hosts, with the distinct addresses from which they connect.</summary>
    /// <param name="isNear">Whether the ports are in the callers' datacenter. Otherwise, callers can also use their WAN
    /// addresses.</param>
    public static Callers FromHosts(string id, string name, IEnumerable<Host> hosts, bool isNear) =>
        new(id, name, [.. hosts.SelectMany(h => AddressesOf(h, isNear)).Distinct()]);

    /// <summary>
    /// Agents of any datacenter. Its networks replace their addresses, except WAN addresses outside of them.
    /// </summary>
    public static Callers FromAgents(string id, string name, Topology topology, IEnumerable<Agent> agents)
    {
        var byDatacenter = agents.ToLookup(a => a.Datacenter);
        var networks = topology.Datacenters.Where(d => byDatacenter.Contains(d.Name)).SelectMany(d => d.Networks);
        var accepted = new AddressSet(networks);
        var addresses = FromHosts(id, name, byDatacenter.SelectMany(a => a), isNear: false).Sources;
        return new(id, name, [.. networks, .. addresses.Where(a => !accepted.Contains(a))]);
    }

    /// <summary>
    /// The IP addresses from which a host can connect. If it advertises another address, it can use both.
    /// </summary>
    public static IEnumerable<string> AddressesOf(Host host, bool isNear)
    {
        var agent = host as Agent;
        string?[] addresses = isNear
            ? [host.Address, agent?.AdvertisedAddress]
            : [host.Address, agent?.AdvertisedAddress, agent?.Config.Text("advertise_addr_wan"), host.WanAddress];
        return addresses.OfType<string>().Distinct().Where(Address.IsIP).Select(Address.Canonical);
    }
}
