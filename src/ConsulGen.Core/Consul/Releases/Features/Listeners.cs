namespace ConsulGen.Core.Consul;

/// <content>Ports, the HTTP API and DNS.</content>
public sealed partial class Feature
{
    /// <summary>The agent rejects a limits.http_max_conns_per_client above its limit of open files.</summary>
    /// <remarks>agent/config/agent_limits.go of 1.8.0; missing in 1.7.14.</remarks>
    public static readonly Feature FileLimitChecked = new("1.8.0");

    /// <summary>ports.grpc serves Envoy; it is off unless it is set.</summary>
    /// <remarks>CHANGELOG 1.3.0; agent/config/default.go.</remarks>
    public static readonly Feature GrpcPort = new("1.3.0");

    /// <summary>
    /// Agents reject a server or serf_lan port below 1. Before, servers crash with either, and clients with serf_lan.
    /// </summary>
    /// <remarks>agent/config/builder.go of 1.15.0 and 1.16.0.</remarks>
    public static readonly Feature NeededPortsRefused = new("1.16.0");

    /// <summary>limits.http_max_conns_per_client exists, at first with 100 connections from an address.</summary>
    /// <remarks>CHANGELOG 1.6.3.</remarks>
    public static readonly Feature HttpConnectionLimit = new("1.6.3");

    /// <summary>limits.http_max_conns_per_client is 200 unless it is set.</summary>
    /// <remarks>CHANGELOG 1.7.1.</remarks>
    public static readonly Feature HttpConnectionLimitOf200 = new("1.7.1");

    /// <summary>A negative cache.entry_fetch_rate means no limit.</summary>
    /// <remarks>agent/config/builder.go (16241); run with 1.18.2 and 1.21.4.</remarks>
    public static readonly Feature UnlimitedFetchRate = new("1.15.0");

    /// <summary>The agent reads and validates ui_content_path in files. Before, only the flag works.</summary>
    /// <remarks>run with 1.6.5 and 1.8.4; CHANGELOG 1.7.0.</remarks>
    public static readonly Feature UiContentPathInFile = new("1.7.0");

    /// <summary>DNS answers queries for alt_domain too.</summary>
    /// <remarks>CHANGELOG 1.5.2.</remarks>
    public static readonly Feature AltDomain = new("1.5.2");
}
