using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Lets clients share work if they differ only in their own values: names, addresses, and what their checks connect
/// to. Shared work gets an agent without these values, so it can't give one host those of another.
/// </summary>
public sealed class AlikeAgents
{
    /// <summary>The name of the agent that stands for all that are alike. No inventory can contain it.</summary>
    public static readonly string AnyName = ForbiddenCharacters.Mark.ToString();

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

    /// <summary>Agents that are alike have similar names, so a client is compared only with this many groups.</summary>
    private const int RecentGroups = 8;

    private static readonly Func<MapValue> NoVars = () => MapValue.Empty;

    private readonly Dictionary<Host, AlikeGroup> _groups = new(ReferenceEqualityComparer.Instance);

    internal AlikeAgents(Topology topology)
    {
        var recent = new List<AlikeGroup>();
        foreach (var agent in topology.Agents.Where(a => CanShare(a, topology)))
        {
            var common = WithoutOwnValues(agent);
            if (recent.FindLast(g => AreEqual(g.Common, common)) is { } group)
            {
                _groups.TryAdd(group.First, group);
                _groups[agent] = group;
                continue;
            }

            recent.Add(new AlikeGroup(agent, common));
            if (recent.Count > RecentGroups)
                recent.RemoveAt(0);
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

    private static Agent WithoutOwnValues(Agent agent) =>
        agent with
        {
            Name = AnyName,
            Address = "?",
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
            Config = agent.Config.Without(OwnKeys.AsSpan()),
            Settings = agent.Settings.Without("ansible_name", "ssh"),
            Services = ImmutableArray.CreateRange(agent.Services, WithoutOwnValues),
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
            _ => checks,
        };

    /// <summary>
    /// Compares three properties by content, and all others through the record, so that none is forgotten.
    /// </summary>
    private static bool AreEqual(Agent a, Agent b) =>
        a == (b with { Config = a.Config, Settings = a.Settings, Services = a.Services })
        && ValueComparison.AreEqual(a.Config, b.Config)
        && ValueComparison.AreEqual(a.Settings, b.Settings)
        && a.Services.SequenceEqual(b.Services, AreEqual);

    private static bool AreEqual(Service a, Service b) =>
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
