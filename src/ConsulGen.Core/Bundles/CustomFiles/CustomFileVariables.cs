using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The variables of the templates in <c>files</c>: the same names as placeholders, and the topology.</summary>
public sealed class CustomFileVariables
{
    /// <summary>The list of all hosts. Only a template that names it gets it.</summary>
    internal const string HostList = "hosts";

    /// <summary>Each variable with its shape, for <c>explain</c>.</summary>
    public static readonly ImmutableArray<(string Name, string Shape)> Shapes =
    [
        ("address", "text"),
        ("agent", "mapping of the agent's configuration, without secrets. nil on a load balancer"),
        ("ansible_name", "text"),
        ("consul_version", "text. nil on a load balancer"),
        ("datacenter", "text"),
        (
            "datacenters",
            "list of { name, servers, clients, load_balancers }. Each role is a list of "
                + "{ node_name, address, zone, managed }"
        ),
        (
            HostList,
            "list of { node_name, address, datacenter, role, groups, traits, vars }, without pools. "
                + "groups and traits are lists of names"
        ),
        ("index", "text. nil in a pool"),
        ("name", "text, the name of the inventory"),
        ("node_name", "text"),
        ("role", "server, client or load_balancer"),
        ("servers", "list of texts, the addresses of the servers in this datacenter"),
        ("services", "list of this host's service definitions, such as { id, name, port, tags }"),
        ("vars", "mapping of this host's variables"),
        ("zone", "text, or nil"),
    ];

    private static readonly ScalarValue Nothing = new(ScalarKind.Null, "null");

    private readonly string _name;
    private readonly Lazy<ListValue> _hosts;
    private readonly ListValue _datacenters;
    private readonly Dictionary<string, ListValue> _servers;

    internal CustomFileVariables(Topology topology)
    {
        _name = topology.Name;
        _hosts = new(() => new([.. topology.Hosts.Where(h => h.Pool is null).Select(Describe)]));
        _datacenters = new ListValue([.. topology.Datacenters.Select(Describe)]);
        // Leave out datacenters whose servers are a pool, which has no list of addresses. A template that uses
        // `servers` gets a finding there.
        _servers = topology
            .Datacenters.Where(d => d.ServerPool is null)
            .ToDictionary(d => d.Name, d => ListValue.From(d.Servers.Select(s => s.Address)));
    }

    internal MapValue For(CustomFile file, Host host, bool listsHosts)
    {
        // Templates can test {% if agent %}, because load balancers have none.
        var agent = host as Agent;
        List<(string Name, Value Value)> variables =
        [
            ("datacenters", _datacenters),
            (HostList, listsHosts ? _hosts.Value : Nothing),
            ("name", ScalarValue.From(_name)),
            ("agent", agent?.Config ?? (Value)Nothing),
            ("consul_version", agent is null ? Nothing : ScalarValue.From(agent.Version.ToString())),
            ("services", new ListValue([.. agent?.Services.Select(s => s.Definition) ?? []])),
        ];
        if (_servers.TryGetValue(host.Datacenter, out var servers))
            variables.Add(("servers", servers));
        variables.AddRange(file.Variables.Entries.Select(entry => (entry.Key, entry.Value)));
        return MapValue.Derived(variables.DistinctBy(variable => variable.Name));
    }

    private static Value Describe(Host host) =>
        MapValue.InOrder(
            ("node_name", host.Name),
            ("address", host.Address),
            ("datacenter", host.Datacenter),
            ("role", host.Role.Name),
            ("groups", ListValue.From(host.Sources.Entry?.Group?.Split('/') ?? [])),
            ("traits", ListValue.From(ListTraits(host.Sources.Entry?.Level).Distinct().Order(StringComparer.Ordinal))),
            ("vars", host.Vars())
        );

    private static IEnumerable<string> ListTraits(Level? level)
    {
        for (; level is not null; level = level.Parent)
            if (level.Trait is { } name)
                yield return name;
    }

    private static Value Describe(Datacenter datacenter) =>
        MapValue.InOrder(
            ("name", ScalarValue.From(datacenter.Name)),
            ("servers", ListMembers(datacenter.Servers)),
            ("clients", ListMembers(datacenter.Clients)),
            ("load_balancers", ListMembers(datacenter.LoadBalancers))
        );

    private static ListValue ListMembers(IEnumerable<Host> hosts) =>
        new([
            .. from host in hosts
            where host.Pool is null
            select MapValue.InOrder(
                ("node_name", ScalarValue.From(host.Name)),
                ("address", ScalarValue.From(host.Address)),
                ("zone", host.Sources.Zone ?? Nothing),
                ("managed", ScalarValue.From(host.IsManaged))
            ),
        ]);
}
