using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// A health check of a service that the blackbox exporter should repeat over the network, because an agent only checks
/// from its own machine.
/// </summary>
/// <param name="Target">The check's URL, or its host and port.</param>
public sealed record Probe(ProbeKind Kind, string Datacenter, string Service, string Target, SourceSpan Span)
{
    /// <summary>The keys of a check that the exporter's default modules lack.</summary>
    private static readonly string[] UnsupportedKeys =
    [
        "body",
        "header",
        "tcp_use_tls",
        "tls_server_name",
        "tls_skip_verify",
    ];

    /// <summary>Why the exporter can't repeat the check, to follow "because". Null if it can.</summary>
    public string? Obstacle { get; private init; }

    /// <summary>
    /// Lists the HTTP and TCP checks of all services, except those of an address that only the agent's own machine can
    /// reach. Empty without <c>prometheus.blackbox</c>.
    /// </summary>
    public static List<Probe> List(Topology topology)
    {
        if (topology.Monitoring?.Blackbox is null)
            return [];
        return
        [
            .. from agent in topology.AsRegistered().Agents
            from service in agent.Services
            from check in AgentDefinitions.ChecksOf(service.Definition)
            from kind in ProbeKind.All
            let target = check.Text(kind.Key)
            where !string.IsNullOrEmpty(target) && !IsLocal(target)
            select new Probe(kind, agent.Datacenter, service.Name, target, check[kind.Key]!.Span)
            {
                Obstacle = FindObstacle(check, target, agent),
            },
        ];
    }

    private static string? FindObstacle(MapValue check, string target, Agent agent)
    {
        if (agent.Pool?.HasStandIns(target) is true)
            return "each machine of the pool has its own target";
        if (check.Text("method") is not (null or "" or "GET"))
            return "it sets `method`";
        if (Array.Find(UnsupportedKeys, key => IsSet(check[key])) is { } unsupported)
            return $"it sets `{unsupported}`";
        var isHttps = target.StartsWith("https://", StringComparison.OrdinalIgnoreCase);
        if (isHttps && agent.Config.Flag("enable_agent_tls_for_checks") is true)
            return "it uses the agent's certificates (`enable_agent_tls_for_checks`)";
        return null;
    }

    private static bool IsSet(Value? value) =>
        value is not (null or MapValue { IsEmpty: true } or ScalarValue { Text: "" or "false" });

    private static bool IsLocal(string target)
    {
        var authority = target.Split("://", 2)[^1].Split('/', '?')[0];
        var host = authority.StartsWith('[') ? authority[1..].Split(']')[0] : authority.Split(':')[0];
        return host == "" || Address.IsLoopback(host) || Address.IsAny(host);
    }
}

/// <summary>A kind of health check that the blackbox exporter can repeat.</summary>
/// <param name="Key">The key of a check with its target.</param>
/// <param name="Module">A module of the exporter's default configuration.</param>
public sealed record ProbeKind(string Key, string Module)
{
    public static ImmutableArray<ProbeKind> All { get; } = [new("http", "http_2xx"), new("tcp", "tcp_connect")];

    /// <summary>The <c>job</c> label of these probes.</summary>
    public string Job => "probe-" + Key;
}
