namespace ConsulGen.Core.Consul;

/// <summary>
/// Keys in the <c>config</c> blocks of proxies and upstreams. Consul accepts any key there, and ignores unknown ones.
/// </summary>
/// <remarks>
/// agent/xds/config/config.go, agent/structs/config_entry.go and command/connect/envoy/bootstrap_config.go of 1.21.4.
/// </remarks>
public static class ProxyConfigKeys
{
    /// <summary>Keys with an address and a port at which Envoy offers its metrics.</summary>
    public static readonly ImmutableArray<string> MetricsListeners =
    [
        "envoy_prometheus_bind_addr",
        "envoy_stats_bind_addr",
    ];
}
