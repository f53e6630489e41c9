namespace ConsulGen.Core;

/// <summary>
/// Keys in the <c>config</c> blocks of proxies and upstreams. Consul accepts any key there, and ignores unknown ones.
/// </summary>
/// <remarks>
/// agent/xds/config/config.go, agent/structs/config_entry.go and command/connect/envoy/bootstrap_config.go of 1.21.4.
/// </remarks>
public static class ProxyConfigKeys
{
    /// <summary>Keys that only the <c>config</c> of a proxy has.</summary>
    public static readonly ImmutableArray<string> ProxyOnly =
    [
        "bind_address",
        "bind_port",
        "envoy_dogstatsd_url",
        "envoy_local_cluster_json",
        "envoy_prometheus_bind_addr",
        "envoy_public_listener_json",
        "envoy_stats_bind_addr",
        "envoy_statsd_url",
        "envoy_tracing_json",
        "local_connect_timeout_ms",
        "local_idle_timeout_ms",
        "local_request_timeout_ms",
        "max_inbound_connections",
    ];

    /// <summary>Keys that only the <c>config</c> of an upstream has.</summary>
    public static readonly ImmutableArray<string> UpstreamOnly =
    [
        "envoy_cluster_json",
        "envoy_listener_json",
        "limits",
        "passive_health_check",
    ];

    /// <summary>Keys whose JSON replaces one of Envoy's resources, with the type that it needs.</summary>
    public static readonly ImmutableArray<(string Key, string Type)> Overrides =
    [
        ("envoy_cluster_json", "envoy.config.cluster.v3.Cluster"),
        ("envoy_listener_json", "envoy.config.listener.v3.Listener"),
        ("envoy_local_cluster_json", "envoy.config.cluster.v3.Cluster"),
        ("envoy_public_listener_json", "envoy.config.listener.v3.Listener"),
    ];

    /// <summary>Keys whose JSON Consul copies into Envoy's bootstrap file: objects, with commas between them.</summary>
    public static readonly ImmutableArray<string> BootstrapJson =
    [
        "envoy_extra_static_clusters_json",
        "envoy_extra_static_listeners_json",
        "envoy_extra_stats_sinks_json",
        "envoy_stats_config_json",
        "envoy_tracing_json",
    ];

    /// <summary>Keys with a whole number.</summary>
    public static readonly ImmutableArray<string> Milliseconds =
    [
        "connect_timeout_ms",
        "local_connect_timeout_ms",
        "local_idle_timeout_ms",
        "local_request_timeout_ms",
    ];

    /// <summary>Keys of a proxy or an entry that belong beside <c>config</c>, not in it.</summary>
    public static readonly ImmutableArray<string> Outside =
    [
        "access_logs",
        "expose",
        "local_service_port",
        "mesh_gateway",
        "proxy",
        "transparent_proxy",
        "upstreams",
    ];

    /// <summary>The common keys of both blocks, to recognize misspelled ones.</summary>
    public static readonly ImmutableArray<string> Common =
    [
        .. ProxyOnly,
        .. UpstreamOnly,
        "connect_timeout_ms",
        "protocol",
    ];

    /// <summary>Keys with an address and a port at which Envoy offers its metrics.</summary>
    public static readonly ImmutableArray<string> MetricsListeners =
    [
        "envoy_prometheus_bind_addr",
        "envoy_stats_bind_addr",
    ];
}
