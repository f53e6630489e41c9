using System.Buffers;
using System.Collections.Frozen;

namespace ConsulGen.Core.Formats;

/// <summary>Words of an nginx configuration.</summary>
public static class Nginx
{
    /// <summary>
    /// The key beside the directives that says whether <c>allow</c> or <c>deny</c> comes first. nginx uses the first
    /// rule that matches (ngx_stream_access_module).
    /// </summary>
    public const string FirstRule = "first_rule";

    // Brackets are for IPv6 addresses.
    private static readonly SearchValues<char> Bare = SearchValues.Create(
        "+,-./0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]_abcdefghijklmnopqrstuvwxyz"
    );

    /// <summary>Adds quotes if necessary. Throws for a dollar, because it starts a variable even in quotes.</summary>
    public static string Word(string word)
    {
        if (word.Length > 0 && !word.AsSpan().ContainsAnyExcept(Bare))
            return word;
        if (PlainWord.OneLine(word).Contains('$', StringComparison.Ordinal))
            throw new FormatException("Remove the `$`, which begins a variable.");
        var escaped = word.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    /// <summary>
    /// Checks a user's text for a directive: it can't end the directive with an open quote, or with <c>;</c>, a brace
    /// or a comment outside quotes.
    /// </summary>
    public static string RawWords(string text)
    {
        PlainWord.OneLine(text);
        var quote = '\0';
        var isStartOfWord = true;
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c == '\\')
            {
                if (++i == text.Length)
                    throw new FormatException("Remove the backslash at the end.");
            }
            else if (quote != '\0')
            {
                if (c != quote)
                    continue;
                quote = '\0';
                if (i + 1 < text.Length && text[i + 1] != ' ')
                    throw new FormatException("Add a space after the closing quote.");
            }
            else if (isStartOfWord && c is '"' or '\'')
            {
                quote = c;
            }
            else if (c is ';' or '{' or '}' || (isStartOfWord && c == '#'))
            {
                throw new FormatException(
                    $"Remove `{c}` from the value. If it is part of the text, quote it for both YAML and nginx: "
                        + $"`'\"a{c}b\"'`."
                );
            }

            isStartOfWord = c == ' ' && quote == '\0';
        }

        return quote == '\0' ? text : throw new FormatException("Add the missing quote.");
    }

    /// <summary>
    /// Applies the user's directives to a block. A text replaces all uses of the directive, a list adds one for each
    /// item, and null removes it. True and false are <c>on</c> and <c>off</c>. In an upstream, true is a directive
    /// without arguments.
    /// </summary>
    /// <exception cref="FormatException">A value would break the file.</exception>
    public static void Override(NginxBlock block, MapValue overrides, bool isUpstream)
    {
        var directives = overrides
            .Without(FirstRule)
            .Entries.OrderByDescending(entry => entry.Key == overrides.Text(FirstRule))
            .ThenBy(entry => entry.Key, StringComparer.Ordinal);
        foreach (var entry in directives)
        {
            if (!PlainWord.IsMadeOf(entry.Key, "_"))
                throw new FormatException($"`{entry.Key}` can't be the name of a directive.");
            var values = entry.Value switch
            {
                ScalarValue { Kind: ScalarKind.Boolean, Text: "true" } => [isUpstream ? "" : "on"],
                ScalarValue { Kind: ScalarKind.Boolean } => isUpstream ? [] : ["off"],
                _ => OverrideValues.Read(entry),
            };
            // All directives in a stream server have an argument.
            if (!isUpstream && values.Contains(""))
                throw new FormatException("Add a value. It can't be empty.");
            block.Replace(entry.Key, values.Select(RawWords));
        }
    }
}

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

    /// <summary>Whether the directive chooses how an upstream balances. The default is round robin.</summary>
    public static bool IsBalancing(string directive) => directive is "hash" or "least_conn" or "least_time" or "random";

    private static FrozenSet<string> Set(string names) => names.Split(' ').ToFrozenSet();
}
