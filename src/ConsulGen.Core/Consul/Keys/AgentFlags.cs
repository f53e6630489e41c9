namespace ConsulGen.Core.Consul;

/// <summary>
/// Flags of <c>consul agent</c> that set a configuration key (agent/config/flags.go of 1.4 and 1.16). The table has
/// only flags whose name differs from the key's.
/// </summary>
public static class AgentFlags
{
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

    /// <param name="flag">Without leading hyphens.</param>
    /// <returns>Null if Consul doesn't have the flag, or if it sets no key, such as <c>config-dir</c>.</returns>
    public static AgentKey? KeyOf(string flag) =>
        AgentKeys.Instance.Find(Others.TryGetValue(flag, out var path) ? path : flag.Replace('-', '_'));
}
