using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The variables of custom rules. <c>invalid-custom-rule.md</c> documents them.</summary>
internal static class RuleVariables
{
    /// <summary>
    /// The largest number of hosts that a pool counts as. It is more than the schema allows for servers.
    /// </summary>
    private const int MaxPoolSize = 100;

    private static readonly ScalarValue Nil = new(ScalarKind.Null, "null");

    private static readonly (string Key, Func<Host, Value> Read)[] HostKeys =
    [
        ("address", host => host.Pool is null ? host.Address : (Value)Nil),
        ("agent", host => host is Agent agent ? agent.Config : Nil),
        ("consul_version", host => TextOrNil((host as Agent)?.Version.ToString())),
        ("datacenter", host => host.Datacenter),
        ("group", host => TextOrNil((host as Agent)?.Group)),
        ("managed", host => host.IsManaged),
        ("name", host => host.Name),
        ("node_name", host => host is Agent { Pool: null } agent ? agent.NodeName : host.Name),
        ("pool", host => host.Pool is not null),
        ("role", host => host.Role.Name),
        ("services", host => new ListValue(host is Agent agent ? DescribeServices(agent) : [])),
        ("vars", host => host.Vars()),
        ("version", host => host is Agent agent ? DescribeVersion(agent.Version) : Nil),
        ("zone", host => host.Sources.Zone ?? Nil),
    ];

    /// <summary>The variables of a rule for this subject, with their keys. Null for an unknown subject.</summary>
    public static VariableShape? DescribeShape(string subject)
    {
        string[]? names = subject switch
        {
            "datacenter" => ["name", "datacenter"],
            "host" => ["name", "datacenter", "host"],
            "service" => ["name", "datacenter", "host", "service"],
            _ => null,
        };
        return names is null ? null : new VariableShape(names, ShapeOfVariable);
    }

    private static VariableShape ShapeOfVariable(string name) =>
        name switch
        {
            "datacenter" => new(["clients", "load_balancers", "name", "servers"], ShapeInDatacenter),
            "host" => new([.. HostKeys.Select(key => key.Key)], ShapeInHost),
            "service" => ShapeOfConsulObject("service."),
            _ => new(["size"], _ => VariableShape.Any),
        };

    private static VariableShape ShapeInDatacenter(string key) =>
        key == "name" ? VariableShape.Any : VariableShape.CreateList(ShapeOfVariable("host"));

    private static VariableShape ShapeInHost(string key) =>
        key switch
        {
            "agent" => ShapeOfConsulObject(""),
            "role" => VariableShape.Any with { Values = [.. Role.All.Select(role => role.Name)] },
            "services" => VariableShape.CreateList(ShapeOfVariable("service")),
            "version" => new(["major", "minor", "patch"], _ => VariableShape.Any),
            _ => VariableShape.Any,
        };

    /// <param name="prefix">As for <see cref="AgentKeys.GetChildren"/>.</param>
    private static VariableShape ShapeOfConsulObject(string prefix)
    {
        var keys = AgentKeys.Instance.GetChildren(prefix);
        return new([.. keys.Select(key => key.Name)], name => ShapeOfConsulKey(keys.First(key => key.Name == name)));
    }

    private static VariableShape ShapeOfConsulKey(AgentKey key)
    {
        if (key.ChildPrefix is not { } prefix || key.Type.StartsWith("map", StringComparison.Ordinal))
        {
            // Consul accepts `log_level` in any case, so a rule may compare it with both spellings.
            var inOtherCase = key.Values.SelectMany(word => new[] { word.ToLowerInvariant(), word.ToUpperInvariant() });
            return VariableShape.Any with { Values = key.Path == "log_level" ? [.. inOtherCase] : key.Values };
        }

        var shape = ShapeOfConsulObject(prefix);
        return key.Type.StartsWith("list", StringComparison.Ordinal) ? VariableShape.CreateList(shape) : shape;
    }

    public static MapValue DescribeHost(Host host) =>
        MapValue.InOrder(HostKeys.Select(key => (key.Key, key.Read(host))));

    /// <param name="hosts">The result of <see cref="DescribeHost"/> for each of its hosts.</param>
    public static MapValue DescribeDatacenter(Datacenter datacenter, Dictionary<Host, MapValue> hosts)
    {
        return MapValue.InOrder(
            ("clients", List(datacenter.Clients)),
            ("load_balancers", List(datacenter.LoadBalancers)),
            ("name", datacenter.Name),
            ("servers", List(datacenter.Servers))
        );

        // A pool of five servers counts as five.
        ListValue List(IEnumerable<Host> members) =>
            new([.. members.SelectMany(host => Enumerable.Repeat(hosts[host], Math.Clamp(host.Size, 1, MaxPoolSize)))]);
    }

    /// <summary>Each service has all of its checks in <c>checks</c>, however the inventory writes them.</summary>
    private static ImmutableArray<Value> DescribeServices(Agent agent)
    {
        var definitions = AgentDefinitions.FromAgent(agent);
        return [.. definitions.Services.Select(Describe)];

        MapValue Describe(MapValue service)
        {
            var id = DefinitionKeys.IdOf(service)?.Text ?? "";
            var attached = definitions.OwnChecks.Where(check => check.Text("service_id") == id);
            var checks = new ListValue([.. AgentDefinitions.ChecksOf(service), .. attached]);
            return Merge.Maps([new Entry("checks", default, checks)], service.Without("checks"));
        }
    }

    private static MapValue DescribeVersion(ConsulVersion version) =>
        MapValue.InOrder(("major", version.Major), ("minor", version.Minor), ("patch", version.Patch));

    private static ScalarValue TextOrNil(string? text) => text is null ? Nil : ScalarValue.From(text);
}
