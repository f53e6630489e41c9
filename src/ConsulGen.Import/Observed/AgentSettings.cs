using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Some of the settings that an agent is configured with. After a reload, they can differ from those in effect.
/// Defaults look like values that someone set.
/// </summary>
/// <param name="Version">Such as <c>1.21.4+ent</c>.</param>
/// <param name="Values">By the path of the agent's key. Spaces separate the items of a list. None is empty.</param>
public sealed record AgentSettings(string Version, bool EncryptsGossip, IReadOnlyDictionary<string, string> Values)
{
    /// <summary>
    /// Each key, with the names that its field has had in <c>DebugConfig</c> (agent/config/runtime.go). No key that can
    /// hold a secret belongs here.
    /// </summary>
    private static readonly (string Key, string Fields)[] Keys =
    [
        ("acl.default_policy", "ACLResolverSettings.ACLDefaultPolicy ACLDefaultPolicy"),
        ("acl.down_policy", "ACLResolverSettings.ACLDownPolicy ACLDownPolicy"),
        ("acl.enable_key_list_policy", "ACLEnableKeyListPolicy"),
        ("acl.enable_token_replication", "ACLTokenReplication"),
        ("acl.enabled", "ACLsEnabled"),
        ("addresses.dns", "DNSAddrs"),
        ("addresses.grpc", "GRPCAddrs"),
        ("addresses.grpc_tls", "GRPCTLSAddrs"),
        ("addresses.http", "HTTPAddrs"),
        ("addresses.https", "HTTPSAddrs"),
        ("advertise_addr", "AdvertiseAddrLAN"),
        ("advertise_addr_wan", "AdvertiseAddrWAN"),
        ("alt_domain", "DNSAltDomain"),
        ("auto_config.authorization.enabled", "AutoConfig.Authorizer.Enabled"),
        ("auto_config.enabled", "AutoConfig.Enabled"),
        ("auto_encrypt.allow_tls", "AutoEncryptAllowTLS"),
        ("auto_encrypt.tls", "AutoEncryptTLS"),
        ("autopilot.redundancy_zone_tag", "AutopilotRedundancyZoneTag"),
        ("bind_addr", "BindAddr"),
        ("connect.ca_provider", "ConnectCAProvider"),
        ("connect.enable_mesh_gateway_wan_federation", "ConnectMeshGatewayWANFederationEnabled"),
        ("connect.enabled", "ConnectEnabled"),
        ("data_dir", "DataDir"),
        ("default_intention_policy", "DefaultIntentionPolicy"),
        ("default_query_time", "DefaultQueryTime"),
        ("disable_remote_exec", "DisableRemoteExec"),
        ("discovery_max_stale", "DiscoveryMaxStale"),
        ("domain", "DNSDomain"),
        ("enable_central_service_config", "EnableCentralServiceConfig"),
        ("enable_script_checks", "EnableRemoteScriptChecks"),
        ("enable_syslog", "Logging.EnableSyslog EnableSyslog"),
        ("encrypt_verify_incoming", "StaticRuntimeConfig.EncryptVerifyIncoming EncryptVerifyIncoming"),
        ("encrypt_verify_outgoing", "StaticRuntimeConfig.EncryptVerifyOutgoing EncryptVerifyOutgoing"),
        ("experiments", "Experiments"),
        ("http_config.allow_write_http_from", "AllowWriteHTTPFrom"),
        ("http_config.use_cache", "HTTPUseCache"),
        ("http_config.write_timeout", "HTTPWriteTimeout"),
        ("leave_on_terminate", "LeaveOnTerm"),
        ("limits.http_max_conns_per_client", "HTTPMaxConnsPerClient"),
        ("limits.rpc_max_conns_per_client", "RPCMaxConnsPerClient"),
        ("limits.rpc_rate", "RPCRateLimit"),
        ("log_file", "Logging.LogFilePath LogFile"),
        ("log_rotate_max_files", "Logging.LogRotateMaxFiles LogRotateMaxFiles"),
        ("max_query_time", "MaxQueryTime"),
        ("peering.enabled", "PeeringEnabled"),
        ("performance.rpc_hold_timeout", "RPCHoldTimeout"),
        ("ports.dns", "DNSPort"),
        ("ports.grpc", "GRPCPort"),
        ("ports.grpc_tls", "GRPCTLSPort"),
        ("ports.http", "HTTPPort"),
        ("ports.https", "HTTPSPort"),
        ("ports.serf_wan", "SerfPortWAN"),
        ("ports.server", "ServerPort"),
        ("primary_datacenter", "PrimaryDatacenter"),
        ("raft_logstore.backend", "RaftLogStoreConfig.Backend"),
        ("raft_protocol", "RaftProtocol"),
        ("recursors", "DNSRecursors"),
        ("retry_join", "RetryJoinLAN"),
        ("rpc.enable_streaming", "RPCConfig.EnableStreaming"),
        ("server_name", "ServerName"),
        (
            "telemetry.prometheus_retention_time",
            "Telemetry.PrometheusOpts.Expiration Telemetry.PrometheusRetentionTime"
        ),
        ("use_streaming_backend", "UseStreamingBackend"),
        ("ca_file", "CAFile"),
        ("ca_path", "CAPath"),
        ("cert_file", "CertFile"),
        ("tls_min_version", "TLSMinVersion"),
        ("verify_incoming", "VerifyIncoming"),
        ("verify_incoming_https", "VerifyIncomingHTTPS"),
        ("verify_incoming_rpc", "VerifyIncomingRPC"),
        ("verify_outgoing", "VerifyOutgoing"),
        ("verify_server_hostname", "VerifyServerHostname"),
        .. ListTlsKeys(TlsSettings.Rpc, "InternalRPC"),
        .. ListTlsKeys(TlsSettings.Https, "HTTPS"),
        .. ListTlsKeys(TlsSettings.Grpc, "GRPC"),
        ("tls.internal_rpc.verify_outgoing", "TLS.InternalRPC.VerifyOutgoing"),
        ("tls.internal_rpc.verify_server_hostname", "TLS.InternalRPC.VerifyServerHostname"),
    ];

    /// <summary>
    /// An answer without these keys is rejected. If a later Consul renamed one of the fields, checks would otherwise
    /// take its safe default for the real value.
    /// </summary>
    private static readonly string[] RequiredKeys =
    [
        "acl.enabled",
        "disable_remote_exec",
        "enable_script_checks",
        "encrypt_verify_incoming",
        "encrypt_verify_outgoing",
        "leave_on_terminate",
        "limits.http_max_conns_per_client",
        "ports.http",
    ];

    public string? this[string key] => Values.GetValueOrDefault(key);

    /// <summary>
    /// Reads the answer of <c>/v1/agent/self</c>. Null if it lacks fields that all known versions have.
    /// </summary>
    public static AgentSettings? FromSelf(JsonElement self)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, fields) in Keys)
        {
            // Releases have different names for a field.
            var candidates = fields.Split(' ').Select(name => Find(self, "DebugConfig." + name));
            if (candidates.FirstOrDefault(found => found is not null) is not { } field)
                continue;
            if (Convert(key, field) is { Length: > 0 } value)
                values[key] = value;
        }

        if (!RequiredKeys.All(values.ContainsKey) || TextAt(self, "Stats.serf_lan.encrypted") is not { } encrypted)
            return null;
        var edition = TextAt(self, "DebugConfig.VersionMetadata") is { Length: > 0 } metadata ? "+" + metadata : "";
        var version = TextAt(self, "DebugConfig.Version") ?? "";
        return new AgentSettings(
            version.Contains('+', StringComparison.Ordinal) ? version : version + edition,
            encrypted == "true",
            values
        );
    }

    /// <summary>The text of a string, number or Boolean at a path with dots. Null if there is none.</summary>
    public static string? TextAt(JsonElement json, string path) => Find(json, path) is { } value ? Text(value) : null;

    private static (string, string)[] ListTlsKeys(string stanza, string field) =>
        [
            ($"tls.{stanza}.ca_file", $"TLS.{field}.CAFile"),
            ($"tls.{stanza}.ca_path", $"TLS.{field}.CAPath"),
            ($"tls.{stanza}.cert_file", $"TLS.{field}.CertFile"),
            ($"tls.{stanza}.tls_min_version", $"TLS.{field}.TLSMinVersion"),
            ($"tls.{stanza}.verify_incoming", $"TLS.{field}.VerifyIncoming"),
        ];

    private static JsonElement? Find(JsonElement json, string path)
    {
        foreach (var name in path.Split('.'))
            if (json.ValueKind != JsonValueKind.Object || !json.TryGetProperty(name, out json))
                return null;
        return json;
    }

    private static string? Text(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
            _ => null,
        };

    private static string? Convert(string key, JsonElement field)
    {
        if (field.ValueKind != JsonValueKind.Array)
            // These values stand for "not set".
            return (key, Text(field)) switch
            {
                ("raft_protocol", "0") or (_, "0s") or ("raft_logstore.backend", "default") => null,
                ("limits.rpc_rate", not "0") => null,
                (_, var text) => text,
            };
        var items = field.EnumerateArray().Select(Text).OfType<string>();
        // Keep only the provider of a cloud join entry, because the rest can contain secrets.
        if (key == "retry_join")
            items = items.SelectMany(i => i.Split(' ')).Where(w => w.StartsWith("provider=", StringComparison.Ordinal));
        if (key.StartsWith("addresses.", StringComparison.Ordinal))
            items = items.Select(url => url.Split("://") is ["tcp" or "udp", var endpoint] ? HostOf(endpoint) : url);
        return string.Join(' ', items.Distinct());
    }

    private static string HostOf(string endpoint) => endpoint[..Math.Max(0, endpoint.LastIndexOf(':'))].Trim('[', ']');
}
