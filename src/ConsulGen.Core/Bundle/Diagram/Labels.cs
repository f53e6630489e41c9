namespace ConsulGen.Core;

/// <summary>Texts for the nodes of a diagram, which can be one host or several.</summary>
internal static class HostLabels
{
    private const int MaxNames = 3;

    public static DiagramNode Node(string id, IReadOnlyList<Agent> agents, AlikeAgents alike, bool saysZone)
    {
        var (first, isOne) = (agents[0], agents.Count == 1);
        var kind = first.IsServer ? NodeKind.Server : NodeKind.Client;
        var role = first.IsServer && isOne && !Voters.MayVote(first) ? "read replica" : first.Role.Name;
        var lines = new List<string>();
        lines.AddRange(
            isOne
                ? [first.DescribePool() ?? Joined(role, first.Address)]
                : [Short(agents.Select(NameOf)), Short(agents.Select(a => a.Pool is null ? a.Address : ""))]
        );
        lines.Add("Consul " + Versions(agents));
        if (saysZone && Zones(agents) is { } zones)
            lines.Add(zones);
        if (DescribeUnmanaged(agents) is { } others)
            lines.Add(others);
        List<Agent> distinct = [.. agents.DistinctBy(a => (object?)alike.GroupOf(a) ?? a.BundlePath)];
        lines.AddRange(PortLabels.LinesOf(distinct));
        if (Services(distinct) is { } services)
            lines.Add(services);
        return new DiagramNode(
            id,
            kind,
            isOne ? NameOf(first) : Quantity.Format(agents.Count, role),
            [.. lines.Where(l => l.Length > 0)]
        );
    }

    public static DiagramNode Node(string id, IReadOnlyList<LoadBalancer> balancers)
    {
        var (first, isOne) = (balancers[0], balancers.Count == 1);
        const string Role = "load balancer";
        var lines = new List<string>();
        lines.AddRange(
            isOne
                ? [Joined(Role, first.Address)]
                : [Short(balancers.Select(b => b.Name)), Short(balancers.Select(b => b.Address))]
        );
        if (ZoneOf(first) is { } zone && balancers.All(b => ZoneOf(b) == zone))
            lines.Add("zone " + zone);
        if (DescribeUnmanaged(balancers) is { } others)
            lines.Add(others);
        if (Short(balancers.Select(b => b.Vip?.Text ?? "")) is { Length: > 0 } shared)
            lines.Add("shares " + shared);
        lines.AddRange(Listeners(balancers));
        return new DiagramNode(
            id,
            NodeKind.LoadBalancer,
            isOne ? first.Name : Quantity.Format(balancers.Count, Role),
            [.. lines.Where(l => l.Length > 0)]
        );
    }

    /// <summary>The forwarded ports, with a line for each role.</summary>
    public static IEnumerable<string> Listeners(IReadOnlyList<LoadBalancer> balancers) =>
        balancers
            .SelectMany(b => b.Listeners)
            .GroupBy(l => l.Role.Key, StringComparer.Ordinal)
            .Select(role =>
                $"{role.Key}: "
                + PortLabels.Join(
                    role.GroupBy(l => l.Name.Name, StringComparer.Ordinal)
                        .Select(l => PortLabels.Describe(PortLabels.DisplayName(l.Key), l.Select(x => x.Port)))
                )
            );

    private static IEnumerable<string> ServiceNames(IEnumerable<Agent> agents) =>
        agents
            .SelectMany(a => a.Services)
            .Select(s => s.Name)
            .Distinct(StringComparer.Ordinal)
            .Order(NaturalOrder.Instance);

    private static string NameOf(Agent agent) => agent.Pool?.Name ?? agent.NodeName;

    private static string? ZoneOf(LoadBalancer balancer) =>
        balancer.Sources.Zone is { Text: { Length: > 0 } zone } ? zone : null;

    private static string? Services(IReadOnlyList<Agent> agents)
    {
        var names = ServiceNames(agents).ToList();
        return names.Count == 0
            ? null
            : (names.Count == 1 ? "service " : "services ") + HostNames.Short(names, MaxNames);
    }

    private static string Versions(IReadOnlyList<Agent> agents)
    {
        var versions = agents.Select(a => a.Version).Distinct().Order().ToList();
        return versions.Count <= MaxNames ? string.Join(", ", versions) : $"{versions[0]} to {versions[^1]}";
    }

    private static string? Zones(IReadOnlyList<Agent> agents)
    {
        var zones = agents.Select(a => a.Zone).OfType<string>().Distinct(StringComparer.Ordinal).ToList();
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
        HostNames.Short(names.Where(n => n.Length > 0).Distinct(StringComparer.Ordinal), MaxNames);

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
    public static IEnumerable<string> LinesOf(IReadOnlyCollection<Agent> agents)
    {
        var open = new List<string>();
        var local = new List<string>();
        if (!agents.Any(a => a.IsServer))
            open.Add(Describe(agents, "serf_lan"));
        foreach (var port in Interfaces)
            if (Describe(agents, port) is { Length: > 0 } words)
                (agents.All(a => a.Ports[port].IsOff || Listening.IsLocalOnly(a, port)) ? local : open).Add(words);
        if (Join(open) is { Length: > 0 } reached)
            yield return reached;
        if (local.Count > 0)
            yield return "local: " + Join(local);
    }

    /// <summary>Equal for agents with equal <see cref="LinesOf"/>, and faster.</summary>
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
