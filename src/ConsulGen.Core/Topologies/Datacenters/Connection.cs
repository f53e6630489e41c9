using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Why a program of the bundle connects to an agent.</summary>
public enum ConnectionPurpose
{
    /// <summary>A load balancer forwards the connections of its users.</summary>
    Forwarding,

    /// <summary>haproxy or keepalived asks whether the agent has a leader.</summary>
    LeaderCheck,

    Backup,

    /// <summary>Prometheus reads the agent's metrics.</summary>
    Scrape,

    /// <summary>Prometheus looks up services.</summary>
    Discovery,

    /// <summary>The playbook waits until the datacenter is healthy.</summary>
    Deployment,
}

/// <summary>A connection from a program of the bundle to an agent, and the settings that make it fail.</summary>
/// <param name="Port">Consul's name of the port.</param>
/// <param name="Via">The load balancer that opens the connection. Null if the program connects directly.</param>
public sealed record Connection(
    ConnectionPurpose Purpose,
    Agent Agent,
    string Port,
    (LoadBalancer Balancer, Listener Listener)? Via = null
)
{
    private const string Leader = "/v1/status/leader";

    /// <summary>The HTTP endpoints that the caller always needs.</summary>
    public ImmutableArray<string> Paths =>
        Purpose switch
        {
            ConnectionPurpose.LeaderCheck => [Leader],
            ConnectionPurpose.Backup => ["/v1/snapshot"],
            ConnectionPurpose.Scrape => ["/v1/agent/metrics"],
            ConnectionPurpose.Discovery => ["/v1/catalog/services", "/v1/health/service/"],
            ConnectionPurpose.Deployment => [Leader, "/v1/operator/autopilot/health"],
            _ => [],
        };

    /// <summary>Whether the caller is on another machine, but the agent listens only on its own.</summary>
    public bool IsUnreachable =>
        Purpose is not (ConnectionPurpose.Backup or ConnectionPurpose.Deployment) && Listening.IsLocalOnly(Agent, Port);

    /// <summary>The setting for <see cref="Limit"/>. Null if the default applies.</summary>
    public Value? LimitSetting => Agent.Config.Map("limits")["http_max_conns_per_client"];

    /// <summary>How many HTTP connections the agent accepts from the caller's address. Null without a limit.</summary>
    public long? Limit => Port is "http" or "https" ? HttpConnectionLimit.ForAgent(Agent) : null;

    /// <summary>The <see cref="Paths"/> that the agent blocks, each with its item of <c>block_endpoints</c>.</summary>
    public IEnumerable<(ScalarValue Prefix, string Path)> FindBlockedPaths() =>
        Agent.Config.At("http_config", "block_endpoints") is ListValue prefixes
            ? from prefix in prefixes.Items.OfType<ScalarValue>()
              from path in Paths
              where prefix.Text.Length > 0 && path.StartsWith(prefix.Text, StringComparison.Ordinal)
              select (prefix, path)
            : [];
}
