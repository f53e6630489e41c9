using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace ConsulGen.Core;

/// <summary>
/// Writes a host's firewall. It only affects Consul's ports, so it locks nobody out, and works together with the host's
/// other rules.
/// </summary>
internal sealed class FirewallEmitter : IHostEmitter
{
    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        if (host.Firewall is not { } firewall)
            return [];
        // The load balancers of a machine share a proxy, and so the rules for its ports.
        List<Host> hosts =
            host is LoadBalancer
                ? [.. topology.Managed.MachineOf(host).LoadBalancers.Where(b => b.Firewall?.Tool == firewall.Tool)]
                : [host];
        var rules = FirewallRules.ForTopology(topology).TextFor(firewall.Tool, hosts);
        var names = hosts.Select(h => $"{h.Name} of {h.Datacenter}");
        var subject = new FirewallUnit(host) { Subject = string.Join(" and ", names) };
        return
        [
            .. firewall.Tool switch
            {
                FirewallTool.Nftables => NftablesFiles.Create(subject, rules),
                FirewallTool.Firewalld => FirewalldFile.Create(subject, rules),
                _ => UfwScript.Create(subject, rules),
            },
            .. host is Agent { Install.Supervisor: false } agent ? StartCondition(agent, subject, firewall.Tool) : [],
        ];
    }

    /// <summary>
    /// Whether two agents have equal files. It compares what <see cref="Emit"/> makes them of, because a plan asks it
    /// for every agent.
    /// </summary>
    public static bool HaveSameFiles(Agent old, Topology before, Agent next, Topology after)
    {
        if (old.Firewall is not { Tool: var tool } || next.Firewall is not { } firewall)
            return old.Firewall is null && next.Firewall is null;
        return tool == firewall.Tool
            && (old.Name, old.Datacenter) == (next.Name, next.Datacenter)
            && (old.Install.Unit, old.Install.UnitDir) == (next.Install.Unit, next.Install.UnitDir)
            && old.Install.Supervisor == next.Install.Supervisor
            && FirewallRules
                .ForTopology(before)
                .TextFor(tool, [old])
                 == FirewallRules.ForTopology(after).TextFor(tool, [next]);
    }

    /// <summary>
    /// Loads the rules of a firewall that keeps them itself. It has no <c>[Install]</c>, because the firewall also
    /// loads them at boot.
    /// </summary>
    public static HostFile LoadingUnit(FirewallUnit subject, params ReadOnlySpan<string> commands)
    {
        var file = new UnitFile();
        file.Section("Unit")
            .Set("Description", Systemd.Line($"Load the firewall rules of Consul on {subject.Subject}"));
        var service = file.Section("Service").Set("Type", "oneshot");
        foreach (var command in commands)
            service.Add("ExecStart", command);
        return File(subject.UnitFile, new Content(file.Write(GeneratedComment.Text)));
    }

    /// <summary>
    /// A drop-in that keeps the agent from starting after its firewall failed, for example at boot. It does not use
    /// <c>Requires=</c>, because a restart of the firewall would then restart the agent too. systemd tries again
    /// every few seconds.
    /// </summary>
    private static IEnumerable<HostFile> StartCondition(Agent agent, FirewallUnit subject, FirewallTool tool)
    {
        var service = subject.Service ?? (tool == FirewallTool.Firewalld ? "firewalld" : "ufw");
        var file = new UnitFile();
        file.Section("Unit").Set("After", service + ".service");
        var check =
            $"if systemctl --quiet is-failed {service}; then echo \"{service} failed, and without it Consul's ports "
            + "are open to everyone\" >&2; exit 1; fi";
        file.Section("Service").Set("ExecStartPre", "+/bin/sh -c " + Systemd.Argument(check));
        yield return File(
            $"{agent.Install.UnitDir}/{agent.Install.Unit}.service.d/consulgen-firewall.conf",
            new Content(file.Write($"{GeneratedComment.Text}\nConsul does not start if its firewall failed."))
        );
    }

    public static HostFile File(string path, Content content, string mode = "0644") =>
        new(path, content, mode, "root", "root");
}

/// <summary>
/// The firewall rules of a topology's hosts. They are long, because they contain the addresses of all agents, and
/// thousands of hosts have the same ones. So each text is written only once.
/// </summary>
internal sealed class FirewallRules
{
    private static readonly ConditionalWeakTable<Topology, FirewallRules> Known = [];

    private readonly Topology _topology;
    private readonly Connections _connections;
    private readonly ConcurrentDictionary<(FirewallTool, OpenPortList), string> _texts = [];

    private FirewallRules(Topology topology) =>
        (_topology, _connections) = (topology, Connections.ForTopology(topology));

    /// <summary>Created once for a topology.</summary>
    public static FirewallRules ForTopology(Topology topology) => Known.GetValue(topology, t => new FirewallRules(t));

    /// <param name="hosts">Of one machine, with the same firewall.</param>
    /// <returns>UTF-8, as the writer of the tool's files inserts it.</returns>
    public string TextFor(FirewallTool tool, IReadOnlyCollection<Host> hosts)
    {
        var openPorts = hosts.SelectMany(_connections.OpenPortsOf);
        // In nftables, a table can't accept what another one drops. The other firewalls only have rules that accept.
        if (tool == FirewallTool.Nftables)
            openPorts = openPorts.Concat(hosts.SelectMany(_connections.OpenPortsBeside));
        var list = new OpenPortList([.. openPorts]);
        var peers = Network.Aggregate(hosts.SelectMany(PeersOf)).ToImmutableArray();
        return peers.IsEmpty
            ? _texts.GetOrAdd((tool, list), _ => Write(tool, PortRules.FromOpenPorts(list.Ports)))
            : Write(tool, PortRules.FromOpenPorts(list.Ports) with { Peers = peers });
    }

    private static string Write(FirewallTool tool, PortRules rules) =>
        (
            tool switch
            {
                FirewallTool.Nftables => NftablesFiles.Write(rules),
                FirewallTool.Firewalld => FirewalldFile.Write(rules),
                _ => UfwScript.Write(rules),
            }
        ).ToString();

    /// <summary>
    /// Other machines with the same shared address, which announce themselves by VRRP.
    /// </summary>
    private IEnumerable<string> PeersOf(Host host) =>
        host is LoadBalancer balancer
            ? _topology.SharingVip(balancer).Where(b => b.MachineId != balancer.MachineId).Select(b => b.Address)
            : [];

    /// <summary>Equal if the same ports are open to the same callers.</summary>
    private readonly record struct OpenPortList(ImmutableArray<OpenPort> Ports)
    {
        public bool Equals(OpenPortList other) =>
            Ports.AsSpan().SequenceEqual(other.Ports.AsSpan(), OpenPortComparer.Instance);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            foreach (var port in Ports)
                hash.Add(port, OpenPortComparer.Instance);
            return hash.ToHashCode();
        }
    }

    private sealed class OpenPortComparer : IEqualityComparer<OpenPort>
    {
        public static readonly OpenPortComparer Instance = new();

        public bool Equals(OpenPort? x, OpenPort? y) =>
            x is not null
            && y is not null
            && (x.Port, x.LastPort, x.Udp) == (y.Port, y.LastPort, y.Udp)
            // A topology has one object for each group of callers.
            && x.From.AsSpan().SequenceEqual(y.From.AsSpan(), ReferenceEqualityComparer.Instance);

        public int GetHashCode(OpenPort port) => HashCode.Combine(port.Port, port.LastPort, port.Udp, port.From.Length);
    }
}

/// <summary>
/// The ports that a firewall opens for each group of callers, and the ports that it closes for others.
/// </summary>
/// <param name="Allowed">In the order of the host's ports.</param>
/// <param name="Closed">All open ports of the host.</param>
internal sealed record PortRules(ImmutableArray<AllowedPorts> Allowed, PortLists Closed)
{
    /// <summary>IP protocol 112, which has no ports.</summary>
    public const string Vrrp = "vrrp";

    /// <summary>The addresses from which <see cref="Vrrp"/> is allowed.</summary>
    public ImmutableArray<string> Peers { get; init; } = [];

    public static PortRules FromOpenPorts(IEnumerable<OpenPort> openPorts)
    {
        var all = openPorts.ToList();
        var groups = new List<(Callers Callers, List<OpenPort> Ports)>();
        foreach (var port in all)
            foreach (var callers in port.From)
            {
                var known = groups.FindIndex(g => IsSame(g.Callers, callers));
                if (known < 0)
                    groups.Add((callers, [port]));
                else
                    groups[known].Ports.Add(port);
            }

        var names = new Dictionary<string, int>(StringComparer.Ordinal);
        return new PortRules(
            [.. groups.Select(g => new AllowedPorts(Named(g.Callers.Id), g.Callers, PortLists.FromOpenPorts(g.Ports)))],
            PortLists.FromOpenPorts(all)
        );

        string Named(string id) =>
            (names[id] = names.GetValueOrDefault(id) + 1) is var count and > 1
                ? string.Create(CultureInfo.InvariantCulture, $"{id}_{count}")
                : id;
    }

    /// <summary>
    /// Callers with the same id can have different addresses, for example if only one port has a load balancer.
    /// Most are the same object, which is faster to compare than their many addresses.
    /// </summary>
    private static bool IsSame(Callers one, Callers other) =>
        ReferenceEquals(one, other)
        || (one.Id == other.Id && one.Sources.AsSpan().SequenceEqual(other.Sources.AsSpan()));
}

/// <param name="Name">A word that is unique on the host.</param>
internal sealed record AllowedPorts(string Name, Callers Callers, PortLists Ports);

/// <summary>Ports and ranges, in ascending order.</summary>
internal sealed record PortLists(ImmutableArray<string> Tcp, ImmutableArray<string> Udp)
{
    public static PortLists FromOpenPorts(IEnumerable<OpenPort> openPorts)
    {
        var all = openPorts.DistinctBy(o => (o.Port, o.LastPort, o.Udp)).OrderBy(o => o.Port).ToList();
        return new PortLists(
            [.. all.Select(o => o.Ports).Distinct(StringComparer.Ordinal)],
            [.. all.Where(o => o.Udp).Select(o => o.Ports)]
        );
    }

    /// <summary>Only protocols with ports.</summary>
    public IEnumerable<(string Protocol, ImmutableArray<string> Ports)> ByProtocol =>
        new[] { ("tcp", Tcp), ("udp", Udp) }.Where(p => !p.Item2.IsEmpty);
}
