using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Agent keys that follow from the topology, such as join lists. They are defaults: the inventory can override or
/// remove them. Agents share join lists, and entries with the same value.
/// </summary>
internal sealed class DerivedKeys(
    ImmutableArray<DerivedKeys.Member> servers,
    FederationKeys federation,
    Monitoring? monitoring
)
{
    private const int StandardSerfLan = 8301;
    private const int StandardSerfWan = 8302;

    /// <summary>
    /// A server needs only some of the others to find its datacenter. Full lists would grow with the square of the
    /// number of servers.
    /// </summary>
    private const int MaxJoinAddresses = 64;

    private readonly List<Entry> _keys = [];
    private readonly Dictionary<string, Entry> _lastEntries = [];
    private readonly Dictionary<string, ScalarValue> _names = [];
    private readonly Dictionary<(string Datacenter, int SerfLan, bool ForServers), ListValue> _joins = [];
    private readonly Dictionary<(string Datacenter, int SerfWan), Value?> _wanJoins = [];

    private readonly SortedDictionary<string, Member[]> _byDatacenter = new(
        servers.GroupBy(s => s.Datacenter).ToDictionary(g => g.Key, g => g.ToArray()),
        StringComparer.Ordinal
    );

    /// <summary>What join lists need to know about a host.</summary>
    /// <param name="Advertised">The address that others use for gossip.</param>
    /// <param name="WanAddress">The address for other datacenters. Null if it is the same.</param>
    public sealed record Member(
        string Name,
        string Datacenter,
        string Address,
        string Advertised,
        string? WanAddress,
        ScalarValue? NodeId,
        bool IsServer,
        bool IsReplica,
        ConsulVersion Version,
        Ports Ports,
        Pool? Pool
    );

    /// <summary>The agent's settings merged into the derived ones.</summary>
    /// <param name="hasResolver">Whether the host's resolver forwards queries to the agent.</param>
    /// <param name="hasBusyCaller">Whether one address, a site's or Prometheus', opens many connections.</param>
    public MapValue AddDerivedKeys(
        MapValue declared,
        Member member,
        MapValue? ports,
        bool hasResolver,
        bool hasBusyCaller
    )
    {
        var local = _byDatacenter.TryGetValue(member.Datacenter, out var known) ? known : [];
        // The keys must be added in ordinal order, because Merge.Maps needs sorted entries.
        _keys.Clear();
        if (federation.AddressesOf(member, declared) is { } addresses)
            Add("addresses", addresses);
        if (member.WanAddress is { } wan && Address.IsIP(wan))
            Add("advertise_addr_wan", wan);
        // Let other agents forget a pool's dead client after 30 seconds, instead of three days.
        if (member is { Pool: not null, IsServer: false })
            Add("advertise_reconnect_timeout", "30s");
        // Let autopilot remove a pool's dead server only after another one has replaced it.
        if (member is { Pool.Size: var size, IsServer: true })
            Add("autopilot", MapValue.Derived(("min_quorum", size)));
        // Consul can't bind to a DNS name. A pool's stand-in becomes an IP address at boot.
        if (Pool.BecomesIP(member.Address))
            Add("bind_addr", member.Address);
        // A read replica gets no bootstrap_expect, because it would elect itself if it expected one server.
        if (member is { IsServer: true, IsReplica: false })
            Add("bootstrap_expect", member.Pool?.Size ?? local.Count(s => !s.IsReplica));
        if (federation.ConnectOf(member) is { } connect)
            Add("connect", connect);
        Add("data_dir", DataDir);
        Add("datacenter", Name(member.Datacenter));
        if (hasResolver)
            Add("dns_config", EnableTruncate);
        if (hasBusyCaller && Knows("limits.http_max_conns_per_client"))
            Add("limits", ManyConnections);
        if (DefinitionKeys.IsSet(declared, "log_file") && Knows("log_rotate_max_files"))
            Add("log_rotate_max_files", KeptLogFiles);
        if (member.NodeId is not null)
            Add("node_id", member.NodeId);
        Add("node_name", member.Pool?.NodeName ?? member.Name);
        if (federation.PeeringOf(member) is { } peering)
            Add("peering", peering);
        if (ports is not null)
            Add("ports", ports);
        if (federation.PrimaryFor(member, declared) is { } primary)
            Add("primary_datacenter", Name(primary));
        if (federation.PrimaryGateways(member, declared) is { } gateways)
            Add("primary_gateways", gateways);
        if (Join(member, local) is { Items.IsEmpty: false } join)
            Add("retry_join", join);
        if (member.IsServer && federation.Joins(declared) && WanJoin(member) is { } wanJoin)
            Add("retry_join_wan", wanJoin);
        Add("server", member.IsServer ? Server : Client);
        if (_telemetry is not null && monitoring!.Scrapes(member.IsServer))
            Add("telemetry", _telemetry);
        return declared.IsEmpty ? MapValue.Sorted([.. _keys], Origin.Derived) : Merge.Maps([.. _keys], declared);

        bool Knows(string key) => AgentKeys.Instance.Find(key)!.IsKnownTo(member.Version.ClampedToNewest);

        void Add(string key, Value value)
        {
            if (!_lastEntries.TryGetValue(key, out var entry) || entry.Value != value)
                _lastEntries[key] = entry = new Entry(key, SourceSpan.None, value);
            _keys.Add(entry);
        }
    }

    private static readonly ScalarValue DataDir = ScalarValue.From("/opt/consul");
    private static readonly ScalarValue Server = ScalarValue.From(true);
    private static readonly ScalarValue Client = ScalarValue.From(false);

    /// <summary>
    /// Consul cuts a long answer over UDP, and by default doesn't say so. With this, resolvers ask again over TCP.
    /// </summary>
    private static readonly MapValue EnableTruncate = MapValue.Derived(("enable_truncate", true));

    /// <summary>Consul's default for one address is 200.</summary>
    private static readonly MapValue ManyConnections = MapValue.Derived(("http_max_conns_per_client", 1000));

    /// <summary>Consul starts a new log file every day, and by default never deletes one.</summary>
    private static readonly ScalarValue KeptLogFiles = ScalarValue.From(30);

    private ScalarValue Name(string datacenter) => _names.GetOrAdd(datacenter, ScalarValue.From);

    private readonly MapValue? _telemetry = monitoring is { ScrapesAgents: true } ? Telemetry(monitoring) : null;

    /// <summary>
    /// The settings for Prometheus. Without a retention time, /v1/agent/metrics responds with status 415. The time
    /// covers at least two scrapes, but stays short, so that a former leader's gauges expire. Host names are turned
    /// off, because no alert would match the gauges (1.1.0 and later).
    /// </summary>
    private static MapValue Telemetry(Monitoring monitoring)
    {
        var interval = GoDuration.Seconds(monitoring.ScrapeInterval) ?? 0;
        return MapValue.Derived(
            ("disable_hostname", true),
            (
                "prometheus_retention_time",
                interval > 30 ? FormattableString.Invariant($"{Math.Ceiling(interval * 2)}s") : "60s"
            )
        );
    }

    /// <summary>
    /// The agent's <c>retry_join</c>: the servers except the agent itself, because after joining itself it would never
    /// retry the others. Agents with the same list share one object.
    /// </summary>
    private ListValue Join(Member member, Member[] local)
    {
        var own = member.Ports.SerfLan.Number;
        var named = local.Where(s => s.Advertised.Length > 0);
        var isInOwnList = member.IsServer && named.Take(MaxJoinAddresses).Any(IsItself);
        var key = (member.Datacenter, own, member.IsServer);
        if (!isInOwnList && _joins.TryGetValue(key, out var known))
            return known;
        var join = ListValue.From(
            (member.IsServer ? named.Where(s => !IsItself(s)).Take(MaxJoinAddresses) : named).Select(s =>
                Entry(s.Advertised, s.Ports.SerfLan.Number, own, StandardSerfLan)
            )
        );
        if (!isInOwnList)
            _joins[key] = join;
        return join;

        bool IsItself(Member other) => other.Advertised == member.Advertised && other.Ports.SerfLan.Number == own;
    }

    private Value? WanJoin(Member member)
    {
        var own = member.Ports.SerfWan.Number;
        if (_wanJoins.TryGetValue((member.Datacenter, own), out var known))
            return known;
        var others = _byDatacenter
            .Where(d => d.Key != member.Datacenter)
            .SelectMany(d => d.Value)
            .Where(s => s.Ports.SerfWan.IsOpen && (s.WanAddress ?? s.Advertised).Length > 0)
            .Select(s => Entry(s.WanAddress ?? s.Advertised, s.Ports.SerfWan.Number, own, StandardSerfWan))
            .ToList();
        return _wanJoins[(member.Datacenter, own)] = own > 0 && others.Count > 0 ? ListValue.From(others) : null;
    }

    /// <summary>
    /// Without a port, Consul uses the joining agent's own gossip port (all versions). So the port can only be omitted
    /// if both agents use the default. IPv6 always needs brackets and a port.
    /// </summary>
    private static string Entry(string address, int port, int own, int standard) =>
        port == standard && own == standard && !address.Contains(':', StringComparison.Ordinal)
            ? address
            : Address.WithPort(address, port);
}
