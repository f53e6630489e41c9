namespace ConsulGen.Plan;

/// <summary>Hosts that fail together: single nodes, machines, zones or datacenters.</summary>
/// <param name="Kind">node, machine (by its address), zone or datacenter.</param>
/// <param name="Names">A zone can include its datacenter, such as <c>dc1/a</c>. Without it, the zone fails in all
/// datacenters.</param>
public sealed record Failure(string Kind, ImmutableArray<string> Names)
{
    public static readonly ImmutableArray<string> Kinds = ["datacenter", "machine", "node", "zone"];

    /// <summary>Reads <c>node=a,b</c>. Null for another form.</summary>
    public static Failure? Parse(string text)
    {
        var parts = text.Split('=', 2);
        if (parts.Length != 2 || !Kinds.Contains(parts[0]))
            return null;
        var names = parts[1].Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return names.Length == 0 ? null : new Failure(parts[0], [.. names]);
    }

    public IEnumerable<string> KnownNames(Topology topology) =>
        Kind switch
        {
            "datacenter" => topology.Datacenters.Select(d => d.Name),
            "machine" => topology.Hosts.Select(h => h.Address),
            "node" => topology.Hosts.Select(h => h.Name),
            _ => topology
                .Agents.Where(a => a.Zone is not null)
                .SelectMany(a => new[] { a.Zone ?? "", $"{a.Datacenter}/{a.Zone}" }),
        };

    public bool Affects(Host host) =>
        Kind switch
        {
            "datacenter" => Names.Contains(host.Datacenter),
            "machine" => Names.Contains(host.Address),
            "node" => Names.Contains(host.Name),
            _ => host is Agent { Zone: { } zone }
                && (Names.Contains(zone) || Names.Contains($"{host.Datacenter}/{zone}")),
        };
}

/// <summary>The state of a datacenter after a failure.</summary>
/// <param name="Servers">Failed servers still count for the quorum.</param>
/// <param name="LostServers">In natural order of names.</param>
/// <param name="Services">Services that lost an instance, in ordinal order of names.</param>
/// <param name="LostListeners">Listeners without a backend or whose load balancer failed, such as <c>lb1
/// http</c>.</param>
public sealed record FailureOutcome(
    string Datacenter,
    bool IsGone,
    RaftCluster Servers,
    ImmutableArray<string> LostServers,
    int LostClients,
    ImmutableArray<ServiceOutcome> Services,
    ImmutableArray<string> LostListeners
)
{
    /// <summary>
    /// Imported services whose peer has no leader, such as <c>web of dc2</c>. Consul keeps their last state, so they
    /// stay healthy in DNS (run with 1.21.4).
    /// </summary>
    public ImmutableArray<string> StaleImports { get; private init; } = [];

    public static ImmutableArray<FailureOutcome> Simulate(Topology topology, IReadOnlyList<Failure> failures)
    {
        topology = topology.AsRegistered();
        var outcomes = topology.Datacenters.ToDictionary(
            d => d.Name,
            d =>
                Simulate(
                    d,
                    host => failures.Any(f => f.Affects(host)),
                    failures.Any(f => f.Kind == "datacenter" && f.Names.Contains(d.Name))
                )
        );
        var stale = (
            from peering in PeeringSide.Find(topology)
            where outcomes[peering.Local.Name].Servers.HasQuorum && !outcomes[peering.Peer.Name].Servers.HasQuorum
            from service in ServiceOutcome.Simulate(peering.Peer, _ => false)
            where peering.Imports(service.Name, topology)
            select (Importer: peering.Local.Name, Text: $"{service.Name} of {peering.Peer.Name}")
        ).ToLookup(import => import.Importer, import => import.Text);
        return [.. topology.Datacenters.Select(d => outcomes[d.Name] with { StaleImports = [.. stale[d.Name]] })];
    }

    private static FailureOutcome Simulate(Datacenter datacenter, Func<Host, bool> fails, bool isGone)
    {
        var lost = datacenter.Servers.Where(s => fails(s)).ToList();
        // Any server of a redundancy zone can be its voter. Assume that it is one that fails.
        var all = RaftCluster.WithVoters(datacenter.Servers.OrderByDescending(s => fails(s)), s => s.Name);
        var servers = lost.Aggregate(all, (cluster, server) => cluster.Stop(server.Name));
        var listeners = datacenter
            .LoadBalancers.SelectMany(b =>
                b.Listeners.Select(l =>
                    (Name: $"{b.Name} {l.Name.Name}", IsLost: fails(b) || l.Backends.All(a => fails(a)))
                )
            )
            .Where(l => l.IsLost);
        return new FailureOutcome(
            datacenter.Name,
            isGone,
            servers,
            [.. lost.Select(s => s.Name)],
            datacenter.Clients.Count(fails),
            [.. ServiceOutcome.Simulate(datacenter, fails).Where(s => s.Left < s.All)],
            [.. listeners.Select(l => l.Name)]
        );
    }
}

/// <summary>The number of a service's instances in a datacenter.</summary>
public sealed record ServiceOutcome(string Name, int All, int Left)
{
    public bool IsLost => Left == 0;

    /// <summary>All services of the datacenter, in ordinal order of names.</summary>
    public static IEnumerable<ServiceOutcome> Simulate(Datacenter datacenter, Func<Host, bool> fails) =>
        datacenter
            .Agents.SelectMany(a => a.Services.Select(s => (Name: s.Name, Fails: fails(a))))
            .GroupBy(s => s.Name)
            .Select(g => new ServiceOutcome(g.Key, g.Count(), g.Count(s => !s.Fails)))
            .OrderBy(s => s.Name, StringComparer.Ordinal);
}

/// <summary>The smallest failures that stop a datacenter.</summary>
/// <param name="Servers">The number of voters. 0 if there are none.</param>
/// <param name="Zones">The fewest zones, in natural order. Empty if a server has no zone, because it is unknown what
/// fails with it.</param>
/// <param name="Machines">The fewest machines, by address. Empty if each has at most one voter.</param>
/// <param name="SingleInstances">Services that run on a single host, in ordinal order of names.</param>
public sealed record SmallestFailures(
    string Datacenter,
    int Servers,
    ImmutableArray<string> Zones,
    ImmutableArray<string> Machines,
    ImmutableArray<string> SingleInstances
)
{
    /// <summary>What messages call the voters.</summary>
    public string Noun { get; private init; } = "server";

    /// <summary>Whether <see cref="Zones"/> is only an example, because as many other zones stop it too.</summary>
    public bool AreZonesAlike { get; private init; }

    public static ImmutableArray<SmallestFailures> Find(Topology topology) =>
        [.. topology.AsRegistered().Datacenters.Select(Find)];

    private static SmallestFailures Find(Datacenter datacenter)
    {
        var voters = Voters.Select(datacenter);
        var quorum = new Quorum(voters.Length);
        var enough = quorum.FailuresToStop;
        var zones = voters.All(s => s.Zone is not null) ? FindFewestGroups(voters, s => s.Zone ?? "", enough) : [];
        var machines = FindFewestGroups(voters, s => s.Address, enough).ToList();
        var single = ServiceOutcome.Simulate(datacenter, _ => false).Where(s => s.All == 1).Select(s => s.Name);
        if (machines.Count >= enough)
            machines = [];
        var sizes = voters.CountBy(s => s.Zone ?? "").Select(zone => zone.Value).Order().ToList();
        return new SmallestFailures(
            datacenter.Name,
            enough,
            [.. zones.Order(NaturalOrder.Instance)],
            [.. machines.Order(NaturalOrder.Instance)],
            [.. single]
        )
        {
            AreZonesAlike = sizes.Count > zones.Count() && sizes.Take(zones.Count()).Sum() >= enough,
            Noun = quorum.VoterNoun(datacenter.ServerCount),
        };
    }

    /// <summary>Takes the groups with the most voters first, which is always the smallest number of groups.</summary>
    private static IEnumerable<string> FindFewestGroups(
        ImmutableArray<Agent> voters,
        Func<Agent, string> group,
        int enough
    )
    {
        var left = enough;
        foreach (
            var together in voters
                .GroupBy(group)
                .OrderByDescending(g => g.Count())
                .ThenBy(g => g.Key, NaturalOrder.Instance)
        )
        {
            if (left <= 0)
                yield break;
            left -= together.Count();
            yield return together.Key;
        }
    }
}
