using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Something that hosts can have in common: a version, a port or a service.</summary>
/// <param name="Noun">Begins the line that lists such facts. Null if the fact has a line of its own.</param>
internal readonly record struct HostFact(string? Noun, string Text);

/// <summary>Texts for the nodes of a diagram, which can be one host or several.</summary>
internal static class HostLabels
{
    private const int MaxNames = 3;

    private const string Service = "service";

    private const string Vip = "virtual IP";

    public static DiagramNode Node(string id, IReadOnlyList<Agent> agents, IEnumerable<HostFact> facts, bool saysZone)
    {
        var (first, isOne) = (agents[0], agents.Count == 1);
        var kind = first.IsServer ? NodeKind.Server : NodeKind.Client;
        var role = first.IsServer && isOne && !Voters.MayVote(first) ? "read replica" : first.Role.Name;
        string?[] lines = isOne
            ? [first.DescribePool() ?? Joined(role, first.Address)]
            : [Short(agents.Select(NameOf)), Short(agents.Select(a => a.Pool is null ? a.Address : ""))];
        var title = isOne ? NameOf(first) : Quantity.Format(agents.Count, role);
        return new(id, kind, title, ListLines([.. lines, saysZone ? Zones(agents) : null], agents, facts));
    }

    public static DiagramNode Node(string id, IReadOnlyList<LoadBalancer> balancers, IEnumerable<HostFact> facts)
    {
        var (first, isOne) = (balancers[0], balancers.Count == 1);
        const string Role = "load balancer";
        string?[] lines = isOne
            ? [Joined(Role, first.Address)]
            : [Short(balancers.Select(b => b.Name)), Short(balancers.Select(b => b.Address))];
        var zone = ZoneOf(first) is { } name && balancers.All(b => ZoneOf(b) == name) ? "zone " + name : null;
        var title = isOne ? first.Name : Quantity.Format(balancers.Count, Role);
        return new(id, NodeKind.LoadBalancer, title, ListLines([.. lines, zone], balancers, facts));
    }

    private static ImmutableArray<string> ListLines(
        string?[] first,
        IReadOnlyCollection<Host> hosts,
        IEnumerable<HostFact> facts
    ) => [.. first.Append(DescribeUnmanaged(hosts)).Concat(Describe(facts)).OfType<string>().Where(l => l.Length > 0)];

    /// <summary>The versions, ports and services that any of the agents has.</summary>
    public static List<HostFact> ListFacts(IReadOnlyList<Agent> agents) =>
        [
            new(null, "Consul " + Versions(agents)),
            .. PortLabels.ListFacts(agents),
            .. agents
                .SelectMany(a => a.Services)
                .Select(s => s.Name)
                .Distinct()
                .Order(NaturalOrder.Instance)
                .Select(name => new HostFact(Service, name)),
        ];

    /// <summary>The virtual IPs, and the forwarded ports for each role.</summary>
    public static List<HostFact> ListFacts(IReadOnlyList<LoadBalancer> balancers) =>
        [
            .. balancers.Select(b => b.Vip?.Text).OfType<string>().Distinct().Select(ip => new HostFact(Vip, ip)),
            .. Listeners(balancers).Select(line => new HostFact(null, line)),
        ];

    /// <summary>Lines such as <c>Consul 1.21.4</c> and <c>ports https 8501, dns 8600</c>.</summary>
    public static IEnumerable<string> Describe(IEnumerable<HostFact> facts) =>
        facts
            .GroupBy(fact => fact.Noun, fact => fact.Text)
            .SelectMany(IEnumerable<string> (texts) =>
            {
                var list = texts.Key is Service or Vip ? Short(texts) : PortLabels.Join(texts);
                return texts.Key is null ? texts : [$"{texts.Key}{(texts.Count() > 1 ? "s" : "")} {list}"];
            });

    /// <summary>The forwarded ports, with a line for each role.</summary>
    public static IEnumerable<string> Listeners(IReadOnlyList<LoadBalancer> balancers) =>
        balancers
            .SelectMany(b => b.Listeners)
            .GroupBy(l => l.Role.Key)
            .Select(role =>
                PortLabels.Join(
                    role.GroupBy(l => l.Name.Name)
                        .Select(l => PortLabels.Describe(PortLabels.DisplayName(l.Key), l.Select(x => x.Port)))
                ) + $" to {role.Key}"
            );

    private static string NameOf(Agent agent) => agent.Pool?.Name ?? agent.NodeName;

    private static string? ZoneOf(LoadBalancer balancer) =>
        balancer.Sources.Zone is { Text: { Length: > 0 } zone } ? zone : null;

    private static string Versions(IReadOnlyList<Agent> agents)
    {
        var versions = agents.Select(a => a.Version).Distinct().Order().ToList();
        return versions.Count <= MaxNames ? string.Join(", ", versions) : $"{versions[0]} to {versions[^1]}";
    }

    private static string? Zones(IReadOnlyList<Agent> agents)
    {
        var zones = agents.Select(a => a.Zone).OfType<string>().Distinct().ToList();
        return zones.Count switch
        {
            0 => null,
            1 => "zone " + zones[0],
            var count => Quantity.Format(count, "zone"),
        };
    }

    private static string? DescribeUnmanaged(IReadOnlyCollection<Host> hosts) =>
        hosts.Count(h => !h.IsManaged) switch
        {
            0 => null,
            var count when count == hosts.Count => "managed by others",
            var count => string.Create(CultureInfo.InvariantCulture, $"{count} managed by others"),
        };

    private static string Short(IEnumerable<string> names) =>
        HostNames.Short(names.Where(n => n.Length > 0).Distinct(), MaxNames);

    private static string Joined(string role, string address) => address.Length == 0 ? role : $"{role}, {address}";
}

/// <summary>Ports as text, such as <c>http 8500, dns 8600/18600</c>.</summary>
internal static class PortLabels
{
    private const int MaxPorts = 3;

    /// <summary>Ports for other programs. The others are for Consul agents.</summary>
    private static readonly ImmutableArray<string> Interfaces = ["http", "https", "grpc", "grpc_tls", "dns"];

    /// <summary>The open ports of the agents. Empty if all are off.</summary>
    public static string Describe(IEnumerable<Agent> agents, string port) =>
        Describe(DisplayName(port), agents.Select(a => a.Ports[port].Number));

    /// <summary>Skips ports that are off.</summary>
    public static string All(IReadOnlyCollection<Agent> agents, params IEnumerable<string> ports) =>
        Join(ports.Select(p => Describe(agents, p)));

    public static string Describe(string name, IEnumerable<int> ports)
    {
        var distinct = ports
            .Where(p => p > 0)
            .Distinct()
            .Order()
            .Select(p => p.ToString(CultureInfo.InvariantCulture))
            .ToList();
        if (distinct.Count == 0)
            return "";
        return distinct.Count <= MaxPorts
            ? $"{name} {string.Join('/', distinct)}"
            : $"{name} {distinct[0]}...{distinct[^1]}";
    }

    public static string Join(IEnumerable<string> words) => string.Join(", ", words.Where(w => w.Length > 0));

    /// <summary>The ports that others can reach, and those that only the hosts can.</summary>
    public static IEnumerable<HostFact> ListFacts(IReadOnlyCollection<Agent> agents) =>
        from port in agents.Any(a => a.IsServer) ? Interfaces : Interfaces.Prepend("serf_lan")
        let words = Describe(agents, port)
        where words.Length > 0
        let isLocal = port != "serf_lan" && agents.All(a => a.Ports[port].IsOff || Listening.IsLocalOnly(a, port))
        orderby isLocal
        select new HostFact(isLocal ? "local port" : "port", words);

    /// <summary>Equal for agents with equal <see cref="ListFacts"/>, and faster.</summary>
    public static string KeyOf(Agent agent)
    {
        var key = new StringBuilder();
        key.Append(agent.Ports.SerfLan.Number);
        foreach (var port in Interfaces)
            if (agent.Ports[port] is { IsOpen: true, Number: var number })
                key.Append(
                    CultureInfo.InvariantCulture,
                    $" {port}{number}{(Listening.IsLocalOnly(agent, port) ? "l" : "")}"
                );
        return key.ToString();
    }

    /// <summary>In Consul's configuration, the RPC port is called <c>server</c>.</summary>
    public static string DisplayName(string port) => port == "server" ? "rpc" : port;
}
