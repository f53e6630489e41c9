using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// An agent's settings for the service mesh. Source: Consul's documentation of <c>connect</c>, and
/// agent/config/builder.go.
/// </summary>
public readonly struct MeshSettings(Agent agent)
{
    private readonly MapValue _connect = agent.Config.Map("connect");

    /// <summary>
    /// Keys of a proxy's <c>config</c> that Envoy gets only when it starts (command/connect/envoy/bootstrap_config.go).
    /// </summary>
    public static ImmutableArray<string> EnvoyBootstrapKeys { get; } =
    [
        "envoy_bootstrap_json_tpl",
        "envoy_dogstatsd_url",
        "envoy_extra_static_clusters_json",
        "envoy_extra_static_listeners_json",
        "envoy_extra_stats_sinks_json",
        "envoy_prometheus_bind_addr",
        "envoy_stats_bind_addr",
        "envoy_stats_config_json",
        "envoy_stats_flush_interval",
        "envoy_stats_tags",
        "envoy_statsd_url",
        "envoy_telemetry_collector_bind_socket_dir",
        "envoy_tracing_json",
    ];

    /// <summary>On by default since 1.14.0. Issuing certificates also turns it on.</summary>
    public bool IsOn =>
        (_connect.Flag("enabled") ?? agent.Version.Has(Feature.ConnectByDefault)) || agent.Automatic.IssuesCertificates;

    /// <summary>Whether one of the agent's services uses the mesh.</summary>
    public bool HasServices => agent.AllServices.Any(s => DefinitionKeys.IsInMesh(s.Definition));

    /// <summary>
    /// Whether the agent's proxies accept calls without an intention. Its own configuration decides, also on clients
    /// and without ACLs (agent/agent.go).
    /// </summary>
    public bool AllowsCallsByDefault =>
        agent.Config.Text("default_intention_policy") is { Length: > 0 } policy
            ? policy == "allow"
            : agent.Acl.DefaultPolicy is not ScalarValue { Text: "deny" };

    /// <summary>Whether a server accepts peerings. On by default since 1.14.0.</summary>
    public bool AllowsPeering =>
        agent.Config.Map("peering").Flag("enabled") ?? agent.Version.Has(Feature.PeeringByDefault);

    /// <summary>Whether servers reach other datacenters through mesh gateways.</summary>
    public bool FederatesThroughGateways => _connect.Flag("enable_mesh_gateway_wan_federation") is true;
}
