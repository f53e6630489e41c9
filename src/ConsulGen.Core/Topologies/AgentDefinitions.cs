using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The services and checks that an agent reads from <c>services</c> and from its own configuration.</summary>
public sealed class AgentDefinitions
{
    private AgentDefinitions(Agent agent, List<MapValue> found)
    {
        Agent = agent;
        foreach (var service in agent.Services)
            found.Add(service.Definition);
        AddMaps(agent.Config, "service", "services", found);
        Services = Drain(found);
        AddMaps(agent.Config, "check", "checks", found);
        OwnChecks = [.. found];
        foreach (var service in Services)
            AddChecks(service, found);
        Checks = Drain(found);
    }

    public Agent Agent { get; }

    public ImmutableArray<MapValue> Services { get; }

    /// <summary>Checks of the agent itself, and checks that name their service in <c>service_id</c>.</summary>
    public ImmutableArray<MapValue> OwnChecks { get; }

    /// <summary>All checks: the agent's own, and those of services and sidecars.</summary>
    public ImmutableArray<MapValue> Checks { get; }

    /// <summary>Collects the services and checks that an agent registers.</summary>
    public static AgentDefinitions FromAgent(Agent agent) => new(agent, []);

    /// <summary>Collects the services and checks of each agent, in the same order.</summary>
    public static ImmutableArray<AgentDefinitions> FromAgent(ImmutableArray<Agent> agents)
    {
        // One list for all of them saves memory.
        var found = new List<MapValue>();
        return [.. agents.Select(agent => new AgentDefinitions(agent, found))];
    }

    /// <summary>The ids of services and sidecars. Null if only the host knows one of them.</summary>
    public HashSet<string>? ServiceIds()
    {
        var known = new HashSet<string>();
        foreach (var service in Services)
        {
            if (DefinitionKeys.IdOf(service) is not { } id)
                return null;
            known.Add(id.Text);
            if (service.At("connect", "sidecar_service") is MapValue)
                known.Add(id.Text + "-sidecar-proxy");
        }

        return known;
    }

    /// <summary>The checks that Consul numbers together. A sidecar is a service of its own.</summary>
    public static ImmutableArray<MapValue> ChecksOf(MapValue service)
    {
        var found = new List<MapValue>();
        AddMaps(service, "check", "checks", found);
        return [.. found];
    }

    private static void AddChecks(MapValue service, List<MapValue> found)
    {
        AddMaps(service, "check", "checks", found);
        switch (service.At("connect", "sidecar_service"))
        {
            case MapValue sidecar:
                AddChecks(sidecar, found);
                break;
            case ListValue list:
                foreach (var item in list.Items)
                    if (item is MapValue sidecar)
                        AddChecks(sidecar, found);
                break;
        }
    }

    private static void AddMaps(MapValue map, string singular, string plural, List<MapValue> found)
    {
        AddMaps(map[singular], found);
        AddMaps(map[plural], found);
    }

    private static void AddMaps(Value? value, List<MapValue> found)
    {
        if (value is MapValue map)
            found.Add(map);
        if (value is not ListValue list)
            return;
        foreach (var item in list.Items)
            if (item is MapValue definition)
                found.Add(definition);
    }

    private static ImmutableArray<MapValue> Drain(List<MapValue> found)
    {
        ImmutableArray<MapValue> taken = [.. found];
        found.Clear();
        return taken;
    }
}

/// <summary>What the keys of a service or check mean for Consul.</summary>
public static class DefinitionKeys
{
    /// <summary>Checks that the agent runs itself, in the order in which it chooses one (<c>addCheck</c>).</summary>
    public static readonly ImmutableArray<string> CheckTypes =
    [
        "http",
        "tcp",
        "udp",
        "grpc",
        "os_service",
        "args",
        "h2ping",
    ];

    /// <summary>The keys with raw JSON for Envoy, in any case. Read in the release notes 2.0.4 (23864).</summary>
    private static readonly ImmutableArray<string> EnvoyJsonKeys =
    [
        "envoy_bootstrap_json_tpl",
        "envoy_cluster_json",
        "envoy_extra_static_clusters_json",
        "envoy_extra_static_listeners_json",
        "envoy_extra_stats_sinks_json",
        "envoy_listener_json",
        "envoy_listener_tracing_json",
        "envoy_local_cluster_json",
        "envoy_public_listener_json",
        "envoy_stats_config_json",
        "envoy_tracing_json",
    ];

    /// <summary>The first of <see cref="CheckTypes"/> that the check has. Null for TTL and alias checks.</summary>
    public static string? FindCheckType(MapValue check, string? except = null)
    {
        foreach (var type in CheckTypes)
            if (type != except && IsSet(check, type))
                return type;
        return null;
    }

    /// <summary>The service's id, which is its name by default. Null if only the host knows it.</summary>
    public static ScalarValue? IdOf(MapValue service) =>
        service["id"] is SecretValue ? null : Scalar(service, "id") ?? Scalar(service, "name");

    /// <summary>Names a service in a message, such as <c>service `web`</c>.</summary>
    public static string Describe(MapValue service) =>
        IdOf(service) is { } id ? $"service `{id.Text.Truncate()}`" : "this service";

    /// <summary>Whether the service has a sidecar, or is a proxy or gateway.</summary>
    public static bool HasProxy(MapValue service) =>
        service.Map("connect")["sidecar_service"] is MapValue or ListValue
        || service.Text("kind") == "connect-proxy"
        || IsGateway(service);

    /// <summary>
    /// The <c>proxy</c> block of the service's sidecar, or of the service if it is a sidecar, with the name of the
    /// service behind it. Null without a sidecar.
    /// </summary>
    public static (string Service, MapValue Proxy)? SidecarOf(MapValue service)
    {
        if (service.Map("proxy").Text("destination_service_name") is { } destination)
            return (destination, service.Map("proxy"));
        return service.At("connect", "sidecar_service") is MapValue sidecar && service.Text("name") is { } name
            ? (name, sidecar.Map("proxy"))
            : null;
    }

    /// <summary>Whether the service's proxy, or the service as a proxy, gets all traffic of its host.</summary>
    public static bool IsTransparentProxy(MapValue service)
    {
        var mode = service.At("proxy", "mode") ?? service.At("connect", "sidecar_service", "proxy", "mode");
        return mode is ScalarValue { Text: "transparent" };
    }

    /// <summary>The upstreams of the service's proxy, or of the service if it is a proxy.</summary>
    public static IEnumerable<MapValue> UpstreamsOf(MapValue service) =>
        (
            (service.At("proxy", "upstreams") ?? service.At("connect", "sidecar_service", "proxy", "upstreams"))
            as ListValue
        )?.Items.OfType<MapValue>() ?? [];

    /// <summary>The keys with raw JSON for Envoy in the <c>config</c> of a sidecar and of its upstreams.</summary>
    public static IEnumerable<Entry> ListEnvoyJson(MapValue service) =>
        SidecarOf(service) is { } sidecar
            ? UpstreamsOf(service)
                .Prepend(sidecar.Proxy)
                .SelectMany(owner => owner.Map("config").Entries)
                .Where(entry => EnvoyJsonKeys.Contains(entry.Key, StringComparer.OrdinalIgnoreCase))
            : [];

    /// <summary>Whether the service has a proxy, is one, or supports the mesh natively.</summary>
    public static bool IsInMesh(MapValue service) => HasProxy(service) || service.Map("connect").Flag("native") is true;

    public static bool HasTag(MapValue service, string tag) =>
        service["tags"] is ListValue tags && tags.Items.OfType<ScalarValue>().Any(t => t.Text == tag);

    public static bool IsGateway(MapValue service) =>
        service.Text("kind") is "api-gateway" or "ingress-gateway" or "mesh-gateway" or "terminating-gateway";

    /// <summary>Whether the value differs from Consul's default.</summary>
    public static bool IsSet(MapValue definition, string key) =>
        definition[key] switch
        {
            null or ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Kind: ScalarKind.String, Text: "" } => false,
            ListValue list => !list.Items.IsEmpty,
            MapValue map => !map.IsEmpty,
            ScalarValue or SecretValue or PendingMerge => true,
        };

    /// <summary>
    /// Whether the version knows all keys of a service or check. If not, another rule reports the unknown key, and the
    /// definition's meaning isn't clear.
    /// </summary>
    public static bool IsKnown(MapValue definition, string prefix, ConsulVersion version)
    {
        foreach (var entry in definition.Entries)
            if (AgentKeys.Instance.Find(prefix, entry.Key)?.IsKnownTo(version.ClampedToNewest) is not true)
                return false;
        return true;
    }

    private static ScalarValue? Scalar(MapValue map, string key) =>
        map[key] is ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 } scalar ? scalar : null;
}
