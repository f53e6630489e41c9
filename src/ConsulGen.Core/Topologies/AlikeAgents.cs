using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Lets clients share work if they differ only in what no unit and no firewall depends on: names, addresses, look-ups,
/// plain services, and the files of apps. Shared work gets an agent without these values, so it can't give one host
/// those of another.
/// </summary>
public sealed class AlikeAgents
{
    /// <summary>The name of the agent that stands for all that are alike. No inventory can contain it.</summary>
    public static readonly string AnyName = ForbiddenCharacters.Mark.ToString();

    /// <summary>The address of that agent, unless its configuration needs a valid one.</summary>
    public const string NoAddress = "?";

    /// <summary>The keys of <see cref="Agent.Config"/> that can differ, unless they are secrets.</summary>
    public static readonly ImmutableArray<string> OwnKeys =
    [
        "advertise_addr",
        "advertise_addr_wan",
        "bind_addr",
        "node_id",
        "node_meta",
        "node_name",
        "serf_lan",
        "serf_wan",
    ];

    /// <summary>The hash lacks some properties, so a client is compared with at most this many groups.</summary>
    private const int RecentGroups = 8;

    private static readonly ImmutableArray<string> ListenKeys = ["addresses", "client_addr"];

    private static readonly Func<MapValue> NoVars = () => MapValue.Empty;

    private readonly Dictionary<Host, AlikeGroup> _groups = new(ReferenceEqualityComparer.Instance);

    internal AlikeAgents(Topology topology)
    {
        var byHash = new Dictionary<int, List<AlikeGroup>>();
        // The firewall of an agent that Prometheus asks depends on its name.
        var asked = topology.Datacenters.SelectMany(d => topology.Monitoring?.FindLocalAgents(d) ?? []);
        var candidates = topology.Agents.Except<Agent>(asked, ReferenceEqualityComparer.Instance);
        AlikeGroup? last = null;
        foreach (var agent in candidates.Where(a => CanShare(a, topology)))
        {
            var common = WithoutOwnValues(agent);
            if (last is null || !AreEqual(last.Common, common))
                last = FindOrAdd(agent, common);
            if (ReferenceEquals(last.First, agent))
                continue;
            _groups.TryAdd(last.First, last);
            _groups[agent] = last;
        }

        AlikeGroup FindOrAdd(Agent agent, Agent common)
        {
            var services = common.Services.Aggregate(0, (hash, one) => HashCode.Combine(hash, Hash(one.Definition)));
            var apps = common.Apps.Aggregate(0, (hash, app) => HashCode.Combine(hash, app.Name, Hash(app.Settings)));
            var key = HashCode.Combine(Hash(common.Config), Hash(common.Settings), services, apps);
            var recent = byHash.GetOrAdd(key, _ => []);
            if (recent.FindLast(group => AreEqual(group.Common, common)) is { } found)
                return found;
            if (recent.Count == RecentGroups)
                recent.RemoveAt(0);
            recent.Add(new AlikeGroup(agent, common));
            return recent[^1];
        }
    }

    /// <summary>
    /// The clients that are like this host, or null if the host shares no work with others. A copy of an agent never
    /// does.
    /// </summary>
    public AlikeGroup? GroupOf(Host host) => _groups.GetValueOrDefault(host);

    /// <summary>Creates an object once for all agents that are like this one. Thread-safe.</summary>
    /// <typeparam name="T">A group has one object of each type. Don't report its positions.</typeparam>
    /// <param name="create">Gets the agent without its own values, or the agent itself if no other is like it.</param>
    public T Share<T>(Agent agent, Func<Agent, T> create)
        where T : class
    {
        if (!_groups.TryGetValue(agent, out var group))
            return create(agent);
        if (group.Results.TryGetValue(typeof(T), out var known))
            return (T)known;
        return (T)group.Results.GetOrAdd(typeof(T), create(group.Common));
    }

    /// <summary>
    /// Whether a client can share work. The files of other agents depend on their address, on their own secrets, or on
    /// the other hosts of their machine.
    /// </summary>
    private static bool CanShare(Agent agent, Topology topology) =>
        !agent.IsServer
        && Address.IsIP(agent.Address)
        && !Address.IsLoopback(agent.Address)
        && topology.MachineOf(agent).Hosts.Length == 1
        && !OwnKeys.Any(key => agent.Config[key] is { HoldsSecret: true });

    private static Agent WithoutOwnValues(Agent agent)
    {
        var config = agent.Config.Without(OwnKeys.AsSpan());
        var address = NoAddress;
        // Units call the API, so they can be shared only if it also listens on another address than the host's own.
        if (ListenKeys.Any(key => NamesAddress(config[key])) && !NamesAddress(HttpApi.FromAgent(agent)?.Address))
        {
            // These are reserved for documentation, by RFC 3849 and RFC 5737.
            address = agent.Address.Contains(':', StringComparison.Ordinal) ? "2001:db8::" : "192.0.2.0";
            config = config.Select(entry => ListenKeys.Contains(entry.Key) ? Replace(entry.Value) : entry.Value);
        }

        return WithoutOwnValues(agent, config, address);

        bool NamesAddress(object? value) =>
            value switch
            {
                string text => text.Contains(agent.Address, StringComparison.Ordinal),
                ScalarValue list => list.Text.Split(' ').Contains(agent.Address),
                MapValue map => map.Entries.Any(entry => NamesAddress(entry.Value)),
                _ => false,
            };

        Value Replace(Value value) =>
            value switch
            {
                ScalarValue list when NamesAddress(list) => ScalarValue.From(
                    string.Join(' ', list.Text.Split(' ').Select(word => word == agent.Address ? address : word))
                ),
                MapValue map => map.Select(entry => Replace(entry.Value)),
                _ => value,
            };
    }

    private static Agent WithoutOwnValues(Agent agent, MapValue config, string address) =>
        agent with
        {
            Name = AnyName,
            Address = address,
            WanAddress = null,
            Network = null,
            AnsibleName = null,
            SshHost = null,
            SshUser = null,
            Zone = null,
            Group = null,
            Span = default,
            AddressSpan = default,
            Sources = default,
            Vars = NoVars,
            CustomFiles = [],
            DeclaredConfig = MapValue.Empty,
            DeclaredServices = MapValue.Empty,
            Config = config,
            Settings = agent.Settings.Without("ansible_name", "ssh", "uses"),
            Services = [.. agent.Services.Where(service => !IsPlain(service)).Select(WithoutOwnValues)],
            Apps = [.. agent.Apps.Select(WithoutOwnValues)],
        };

    private static App WithoutOwnValues(App app) =>
        new(app.Name, default, app.Preset, app.Settings.Without("files", "policy", "uses"));

    /// <summary>Whether a service affects only its own file, the agent's token, and the gate of a deployment.</summary>
    private static bool IsPlain(Service service) =>
        service is { IsManaged: true, Definition.HoldsSecret: false }
        && service.Definition.Entries.All(entry =>
            entry.Key is "address" or "id" or "meta" or "name" or "port" or "tags" or "weights"
            || (entry.Key is "check" or "checks" && !RunsCommand(entry.Value))
        );

    private static bool RunsCommand(Value checks) =>
        checks is ListValue list ? list.Items.Any(RunsCommand) : checks is not MapValue check || check["args"] is { };

    /// <summary>Values that <see cref="ValueComparison"/> calls equal have the same hash.</summary>
    private static int Hash(Value value) =>
        value switch
        {
            ScalarValue scalar => scalar.Text.GetHashCode(StringComparison.Ordinal),
            ListValue list => list.Items.Aggregate(0, (hash, item) => HashCode.Combine(hash, Hash(item))),
            MapValue map => map.Entries.Aggregate(0, (hash, entry) => hash + HashCode.Combine(Hash(entry.Value))),
            SecretValue or PendingMerge => 0,
        };

    private static Service WithoutOwnValues(Service service)
    {
        var common = service.Definition.Without("address", "meta", "tags");
        // A gateway keeps its tagged addresses, because its firewall must open their ports.
        if (!DefinitionKeys.IsGateway(common))
            common = common.Without("tagged_addresses");
        return service with
        {
            Definition = common.Select(e => e.Key is "check" or "checks" ? WithoutTargets(e.Value) : e.Value),
        };
    }

    private static Value WithoutTargets(Value checks) =>
        checks switch
        {
            MapValue check => check.Without("grpc", "h2ping", "http", "tcp", "udp"),
            ListValue list => list.With(ImmutableArray.CreateRange(list.Items, WithoutTargets)),
            ScalarValue or SecretValue or PendingMerge => checks,
        };

    /// <summary>
    /// Compares some properties by content, and all others through the record, so that none is forgotten.
    /// </summary>
    private static bool AreEqual(Agent a, Agent b) =>
        a == b with { Config = a.Config, Settings = a.Settings, Services = a.Services, Apps = a.Apps, Ports = a.Ports }
        && a.Ports.HasSameNumbers(b.Ports)
        && ValueComparison.AreEqual(a.Config, b.Config)
        && ValueComparison.AreEqual(a.Settings, b.Settings)
        && a.Services.SequenceEqual(b.Services, AreEqual)
        && a.Apps.SequenceEqual(b.Apps, AreEqual);

    private static bool AreEqual(App a, App b) =>
        a == b with { Settings = a.Settings } && ValueComparison.AreEqual(a.Settings, b.Settings);

    public static bool AreEqual(Service a, Service b) =>
        a.Id == b.Id && a.IsManaged == b.IsManaged && ValueComparison.AreEqual(a.Definition, b.Definition);
}

/// <summary>Two or more <see cref="AlikeAgents"/>.</summary>
public sealed class AlikeGroup(Agent first, Agent common)
{
    /// <summary>What they have in common. Its name is <see cref="AlikeAgents.AnyName"/>.</summary>
    public Agent Common => common;

    internal Agent First => first;

    internal ConcurrentDictionary<Type, object> Results { get; } = new(concurrencyLevel: 1, capacity: 1);
}
