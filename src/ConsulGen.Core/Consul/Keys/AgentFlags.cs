namespace ConsulGen.Core.Consul;

/// <summary>
/// Flags of <c>consul agent</c> that set a configuration key (agent/config/flags.go of 1.4, 1.16 and 1.22).
/// </summary>
public static class AgentFlags
{
    private static readonly string[] NamedAfterKey = (
        "alt-domain auto-reload-config bootstrap bootstrap-expect check_output_max_size data-dir datacenter "
        + "default-query-time disable-host-node-id disable-keyring-file domain enable-local-script-checks "
        + "enable-script-checks encrypt log-file log-json log-level log-rotate-bytes log-rotate-duration "
        + "log-rotate-max-files max-query-time node-id node-meta non-voting-server pid-file protocol raft-protocol "
        + "read-replica retry-interval retry-interval-wan retry-join retry-join-wan retry-max retry-max-wan segment "
        + "serf-lan-allowed-cidrs serf-wan-allowed-cidrs server ui ui-dir"
    ).Split(' ');

    private static readonly Dictionary<string, string> Others = new(StringComparer.Ordinal)
    {
        ["advertise"] = "advertise_addr",
        ["advertise-wan"] = "advertise_addr_wan",
        ["allow-write-http-from"] = "http_config.allow_write_http_from",
        ["bind"] = "bind_addr",
        ["client"] = "client_addr",
        ["dc"] = "datacenter",
        ["dns-port"] = "ports.dns",
        ["grpc-port"] = "ports.grpc",
        ["grpc-tls-port"] = "ports.grpc_tls",
        ["http-port"] = "ports.http",
        ["https-port"] = "ports.https",
        ["join"] = "start_join",
        ["join-wan"] = "start_join_wan",
        ["node"] = "node_name",
        ["primary-gateway"] = "primary_gateways",
        ["recursor"] = "recursors",
        ["rejoin"] = "rejoin_after_leave",
        ["serf-lan-bind"] = "serf_lan",
        ["serf-lan-port"] = "ports.serf_lan",
        ["serf-wan-bind"] = "serf_wan",
        ["serf-wan-port"] = "ports.serf_wan",
        ["server-port"] = "ports.server",
        ["syslog"] = "enable_syslog",
        ["ui-content-path"] = "ui_config.content_path",
    };

    /// <summary>Whether Consul has a flag that sets a key. Most keys have none.</summary>
    public static bool Exists(string flag) => Others.ContainsKey(flag) || NamedAfterKey.Contains(flag);

    /// <summary>The key that a flag sets, or is meant to set.</summary>
    /// <param name="flag">Without leading hyphens.</param>
    /// <returns>Null if there is no such key, as for <c>config-dir</c>.</returns>
    public static AgentKey? KeyOf(string flag) =>
        AgentKeys.Instance.Find(Others.TryGetValue(flag, out var path) ? path : flag.Replace('-', '_'));
}
