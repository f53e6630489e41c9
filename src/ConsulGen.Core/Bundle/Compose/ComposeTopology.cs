using System.Net;

namespace ConsulGen.Core;

/// <summary>
/// The part of a topology that runs in containers on one machine: all servers and load balancers, and a client of each
/// kind. Hosts keep their addresses.
/// </summary>
internal sealed class ComposeTopology
{
    /// <summary>Is added to the bundle's name.</summary>
    private const string Suffix = "-compose";

    /// <summary>The limit for each datacenter, because a laptop can run a few dozen agents.</summary>
    private const int MaxClients = 20;

    private readonly HashSet<string> _kept = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _datacenters = new(StringComparer.Ordinal);
    private readonly List<string> _leftOut = [];

    private ComposeTopology(Topology whole)
    {
        var managed = whole.Managed;
        // All servers first, because nothing works without them.
        var datacenters = managed.Datacenters.Where(HasServers).ToList();
        foreach (var datacenter in datacenters)
        {
            var clients = ClientsOf(datacenter);
            if (clients.Count < datacenter.Clients.Length)
                _leftOut.Add(
                    $"{Quantity.Format(datacenter.Clients.Length - clients.Count, "client")} of {datacenter.Name}: "
                        + "only a sample of the clients runs"
                );
            foreach (var host in clients.Concat<Host>(datacenter.LoadBalancers))
                if (!TryKeep(datacenter, [host]))
                    _leftOut.Add(
                        $"{host.Name} of {datacenter.Name}: its address is in use, or outside the servers' network"
                    );
        }

        var others = whole.Hosts.Count(h => !h.IsManaged);
        if (others > 0)
            _leftOut.Add($"{Quantity.Format(others, "host")} with `managed: false`");
        Topology = managed.WithOnlyHosts(h => _kept.Contains(h.BundlePath), whole.Name + Suffix);
    }

    public Topology Topology { get; }

    public ContainerNetwork IPv4 { get; } = new(32, 24);

    public ContainerNetwork IPv6 { get; } = new(128, 64);

    /// <summary>Hosts without a container, with the reason.</summary>
    public IReadOnlyList<string> OmissionNotes => _leftOut;

    /// <summary>
    /// Whether <c>install.sh</c> must create the files, because there are secrets, certificates or file modes.
    /// Otherwise, containers use the bundle's files.
    /// </summary>
    public bool IsInstalled =>
        Topology.HasCustomFiles
        || !AclDomain.In(Topology).IsEmpty
        || Topology.Agents.Any(a => SecretsOf(a).Any() || AgentFiles.RequiredFiles(a).Any());

    /// <summary>Secrets whose values aren't in the bundle.</summary>
    public static IEnumerable<SecretDefinition> SecretsOf(Agent agent) =>
        SecretValue
            .NamesIn(SecretSplit.SecretsOf(agent))
            .Select(n => agent.Secrets[n])
            .Where(s => s.Source != SecretSource.Literal);

    /// <returns>Null if no datacenter has its own servers.</returns>
    public static ComposeTopology? Create(Topology topology) =>
        new ComposeTopology(topology) is { Topology.Agents.IsEmpty: false } rehearsal ? rehearsal : null;

    private bool HasServers(Datacenter datacenter)
    {
        if (!datacenter.Servers.IsEmpty && TryKeep(datacenter, datacenter.Servers))
            return true;
        _leftOut.Add(
            $"{datacenter.Name}: "
                + (
                    datacenter.Servers.IsEmpty
                        ? "it has no managed servers"
                        : "its servers are in another network than the other datacenters, or use the same addresses"
                )
        );
        return false;
    }

    /// <summary>One client of each kind, and those that register external services.</summary>
    private static List<Agent> ClientsOf(Datacenter datacenter)
    {
        var registering = datacenter.External.Select(s => s.Agent.Name).ToHashSet(StringComparer.Ordinal);
        var seen = new HashSet<(MapValue Config, MapValue Services, ConsulVersion Version, string? Zone)>();
        return
        [
            .. datacenter
                .Clients.Where(c =>
                    seen.Add((c.DeclaredConfig, c.DeclaredServices, c.Version, c.Zone)) || registering.Contains(c.Name)
                )
                .Take(MaxClients),
        ];
    }

    private bool TryKeep(Datacenter datacenter, IReadOnlyCollection<Host> hosts)
    {
        var addresses = hosts
            .Select(h => h.Address)
            .Concat(hosts.OfType<LoadBalancer>().Select(b => b.PublicAddress))
            .Distinct(StringComparer.Ordinal)
            .ToList();
        // Datacenters can use the same private addresses, but containers can't.
        if (addresses.Exists(a => _datacenters.TryGetValue(a, out var other) && other != datacenter.Name))
            return false;
        if (!IPv4.TryAdd([.. addresses.Where(Address.IsIPv4)]) || !IPv6.TryAdd([.. addresses.Where(Address.IsIPv6)]))
            return false;
        foreach (var address in addresses)
            _datacenters[address] = datacenter.Name;
        foreach (var host in hosts)
            _kept.Add(host.BundlePath);
        return true;
    }
}

/// <summary>The smallest network that contains the addresses of all hosts, for one IP family.</summary>
/// <param name="bits">The length of an address.</param>
/// <param name="widest">The largest number of host bits. A larger network would replace the machine's own
/// routes.</param>
internal sealed class ContainerNetwork(int bits, int widest)
{
    private readonly SortedSet<UInt128> _taken = [];

    public bool IsEmpty => _taken.Count == 0;

    /// <summary>Returns false and adds nothing if the network would be too large.</summary>
    public bool TryAdd(IReadOnlyCollection<string> addresses)
    {
        if (addresses.Count == 0)
            return true;
        var numbers = addresses.Select(a => Network.NumberOf(IPAddress.Parse(a))).ToList();
        if (Size(numbers.Concat(_taken).Min(), numbers.Concat(_taken).Max()) > widest)
            return false;
        _taken.UnionWith(numbers);
        return true;
    }

    /// <summary>The network, and free addresses from its end.</summary>
    /// <param name="others">The number of free addresses that are needed.</param>
    public (string Subnet, ImmutableArray<string> Free) With(int others)
    {
        var size = Size(_taken.Min, _taken.Max);
        // The first and last address are reserved.
        while (
            First(size) == _taken.Min
            || Last(size) == _taken.Max
            || (UInt128.One << size) < (UInt128)(_taken.Count + others + 2)
        )
            size++;
        var free = ImmutableArray.CreateBuilder<string>(others);
        for (var at = Last(size) - 1; free.Count < others; at--)
            if (!_taken.Contains(at))
                free.Add(Network.TextOf(at, bits));
        return (
            string.Create(CultureInfo.InvariantCulture, $"{Network.TextOf(First(size), bits)}/{bits - size}"),
            free.MoveToImmutable()
        );
    }

    private UInt128 First(int size) => _taken.Min >> size << size;

    private UInt128 Last(int size) => First(size) + (UInt128.One << size) - 1;

    private static int Size(UInt128 first, UInt128 last)
    {
        var size = 0;
        while (first >> size != last >> size)
            size++;
        return size;
    }
}
