using System.Collections.Frozen;

namespace ConsulGen.Core.Formats;

/// <summary>A context of nginx's stream configuration.</summary>
public enum NginxContext
{
    /// <summary>Only directly in <c>stream</c>.</summary>
    Stream,
    Server,
    Upstream,
}

/// <summary>
/// The contexts in which nginx allows a directive. Source: <c>src/stream</c> of nginx 1.29, njs, and the documentation
/// of nginx Plus.
/// </summary>
public static class NginxDirectives
{
    /// <summary>The requirement of what only the commercial nginx has.</summary>
    public const string Plus = "NGINX Plus";

    private static readonly FrozenSet<string> OfServer = Set(
        "access_log allow deny error_log health_check health_check_timeout js_access js_fetch_buffer_size "
            + "js_fetch_ciphers js_fetch_max_response_buffer_size js_fetch_protocols js_fetch_timeout "
            + "js_fetch_trusted_certificate js_fetch_verify js_fetch_verify_depth js_filter js_import js_path "
            + "js_periodic js_preread js_set js_var limit_conn limit_conn_dry_run limit_conn_log_level listen "
            + "open_log_file_cache pass preread_buffer_size preread_timeout proxy_bind proxy_buffer_size "
            + "proxy_connect_timeout proxy_download_rate proxy_downstream_buffer proxy_half_close proxy_next_upstream "
            + "proxy_next_upstream_timeout proxy_next_upstream_tries proxy_pass proxy_protocol proxy_protocol_timeout "
            + "proxy_requests proxy_responses proxy_session_drop proxy_socket_keepalive proxy_socket_rcvbuf "
            + "proxy_socket_sndbuf proxy_ssl proxy_ssl_alpn proxy_ssl_certificate proxy_ssl_certificate_cache "
            + "proxy_ssl_certificate_key proxy_ssl_ciphers proxy_ssl_conf_command proxy_ssl_crl proxy_ssl_name "
            + "proxy_ssl_password_file proxy_ssl_protocols proxy_ssl_server_name proxy_ssl_session_reuse "
            + "proxy_ssl_trusted_certificate proxy_ssl_verify proxy_ssl_verify_depth proxy_timeout proxy_upload_rate "
            + "proxy_upstream_buffer resolver resolver_timeout return server_name set set_real_ip_from ssl_alpn "
            + "ssl_certificate ssl_certificate_cache ssl_certificate_compression ssl_certificate_key ssl_ciphers "
            + "ssl_client_certificate ssl_conf_command ssl_crl ssl_dhparam ssl_ecdh_curve ssl_ech_file "
            + "ssl_handshake_timeout ssl_ocsp ssl_ocsp_cache ssl_ocsp_responder ssl_password_file "
            + "ssl_prefer_server_ciphers ssl_preread ssl_protocols ssl_reject_handshake ssl_session_cache "
            + "ssl_session_ticket_key ssl_session_tickets ssl_session_timeout ssl_stapling ssl_stapling_file "
            + "ssl_stapling_responder ssl_stapling_verify ssl_trusted_certificate ssl_verify_client ssl_verify_depth "
            + "status_zone tcp_nodelay"
    );

    private static readonly FrozenSet<string> OfUpstream = Set(
        "hash least_conn least_time random resolver resolver_timeout server state zone"
    );

    private static readonly FrozenSet<string> OfStream = Set(
        "geo geoip_city geoip_country geoip_org keyval keyval_zone limit_conn_zone log_format map map_hash_bucket_size "
            + "map_hash_max_size match server_names_hash_bucket_size server_names_hash_max_size split_clients upstream "
            + "variables_hash_bucket_size variables_hash_max_size zone_sync zone_sync_server"
    );

    /// <summary>The directives that nginx 1.22 with only its stream module lacks, by the build that has them.</summary>
    private static readonly (string Requirement, FrozenSet<string> Directives)[] Requirements =
    [
        (Plus, Set("health_check health_check_timeout least_time proxy_session_drop state status_zone")),
        ("nginx 1.25.5 or later", Set("pass server_name ssl_reject_handshake")),
        (
            "nginx 1.27.2 or later",
            Set(
                "ssl_ocsp ssl_ocsp_cache ssl_ocsp_responder ssl_stapling ssl_stapling_file ssl_stapling_responder "
                    + "ssl_stapling_verify"
            )
        ),
        ("nginx 1.27.4 or later", Set("proxy_ssl_certificate_cache ssl_certificate_cache")),
        (
            "a recent nginx, 1.29 or later",
            Set("proxy_socket_rcvbuf proxy_socket_sndbuf proxy_ssl_alpn ssl_certificate_compression ssl_ech_file")
        ),
    ];

    public static IEnumerable<string> All => OfServer.Concat(OfUpstream).Concat(OfStream).Distinct();

    /// <summary>The blocks in which nginx allows a directive. Empty if nginx doesn't know the directive.</summary>
    public static IEnumerable<NginxContext> SpansOf(string directive)
    {
        if (OfServer.Contains(directive))
            yield return NginxContext.Server;
        if (OfUpstream.Contains(directive))
            yield return NginxContext.Upstream;
        if (OfStream.Contains(directive))
            yield return NginxContext.Stream;
    }

    /// <summary>What a directive needs in a block, such as "nginx 1.25.5 or later".</summary>
    /// <returns>Null if nginx 1.22 with its stream module has it there, and if no nginx has.</returns>
    public static string? FindRequirement(string directive, NginxContext context)
    {
        if (!SpansOf(directive).Contains(context))
            return null;
        if (context == NginxContext.Upstream && directive is ("resolver" or "resolver_timeout"))
            return "nginx 1.27.3 or later";
        if (directive.StartsWith("js_", StringComparison.Ordinal))
            return "nginx's module njs";
        return Array.Find(Requirements, build => build.Directives.Contains(directive)).Requirement;
    }

    /// <summary>Whether the directive chooses how an upstream balances. The default is round robin.</summary>
    public static bool IsBalancing(string directive) => directive is "hash" or "least_conn" or "least_time" or "random";

    private static FrozenSet<string> Set(string names) => names.Split(' ').ToFrozenSet();
}
