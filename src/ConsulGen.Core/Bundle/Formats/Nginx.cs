using System.Buffers;
using System.Collections.Frozen;

namespace ConsulGen.Core;

/// <summary>Words of an nginx configuration.</summary>
public static class Nginx
{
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
        var starts = true;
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
            else if (starts && c is '"' or '\'')
            {
                quote = c;
            }
            else if (c is ';' or '{' or '}' || (starts && c == '#'))
            {
                throw new FormatException(
                    $"Remove `{c}` from the value. If it is part of the text, quote it for both YAML and nginx: "
                        + $"`'\"a{c}b\"'`."
                );
            }

            starts = c == ' ' && quote == '\0';
        }

        return quote == '\0' ? text : throw new FormatException("Add the missing quote.");
    }
}

/// <summary>A block of an nginx configuration, or a whole file (<see cref="File"/>).</summary>
public sealed class NginxBlock
{
    private const int Indent = 2;

    private readonly string _head;
    private readonly List<Item> _items = [];

    /// <summary>A block such as <c>upstream NAME { … }</c>.</summary>
    public NginxBlock(string name, params ReadOnlySpan<string> words) => _head = Directive(name, words);

    private NginxBlock() => _head = "";

    /// <summary>The top level of a file.</summary>
    public static NginxBlock File() => new();

    /// <summary>Adds a directive, with quotes if necessary.</summary>
    public NginxBlock Add(string name, params ReadOnlySpan<string> words) =>
        Add(new Item(name, Directive(name, words)));

    /// <summary>Adds a directive with unchanged text, which can contain variables.</summary>
    public NginxBlock AddRaw(string name, string rawWords) => Add(RawItem(name, rawWords));

    public NginxBlock Add(NginxBlock block) => Add(new Item("", "", Block: block));

    public NginxBlock Comment(string comment) => Add(new Item("", "", Comment: comment));

    /// <summary>
    /// Applies the user's directives. A text replaces all uses of the directive in this block, a list adds one for each
    /// item, and null removes it. True and false are <c>on</c> and <c>off</c>. In an upstream, true is a directive
    /// without arguments.
    /// </summary>
    public void Override(MapValue overrides, bool isUpstream = false)
    {
        foreach (var entry in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            var values = entry.Value is ScalarValue { Kind: ScalarKind.Boolean } flag
                ? Flag(flag.Text == "true", isUpstream)
                : OverrideValues.Read(entry);
            // All directives in a stream server have an argument.
            if (!isUpstream && values.Contains(""))
                throw new FormatException("Add a value. It can't be empty.");
            var at = _items.FindIndex(i => string.Equals(i.Name, entry.Key, StringComparison.Ordinal));
            _items.RemoveAll(i => string.Equals(i.Name, entry.Key, StringComparison.Ordinal));
            _items.InsertRange(at < 0 ? _items.Count : at, values.Select(v => RawItem(entry.Key, v)));
        }
    }

    public string Write(string? comment = null)
    {
        var text = new StringBuilder();
        Comments.WriteHeader(text, comment);
        if (_head.Length == 0)
            WriteItems(text, 0);
        else
            WriteBlock(text, 0);
        return text.ToString();
    }

    private void WriteBlock(StringBuilder text, int indent)
    {
        text.Append(' ', indent).Append(_head).Line(" {");
        WriteItems(text, indent + Indent);
        text.Append(' ', indent).Line("}");
    }

    private void WriteItems(StringBuilder text, int indent)
    {
        for (var i = 0; i < _items.Count; i++)
        {
            var item = _items[i];
            var afterComment = i > 0 && _items[i - 1].Comment is not null;
            if (
                i > 0
                && !afterComment
                && (item.Block is not null || item.Comment is not null || _items[i - 1].Block is not null)
            )
                text.Line();
            if (item.Block is { } block)
                block.WriteBlock(text, indent);
            else if (item.Comment is { } comment)
                Comments.Write(text, comment, indent);
            else
                text.Append(' ', indent).Append(item.Text).Line(";");
        }
    }

    private static ImmutableArray<string> Flag(bool isOn, bool isUpstream) =>
        (isOn, isUpstream) switch
        {
            (true, true) => [""],
            (false, true) => [],
            _ => [isOn ? "on" : "off"],
        };

    private NginxBlock Add(Item item)
    {
        _items.Add(item);
        return this;
    }

    private static Item RawItem(string name, string rawWords) =>
        new(name, rawWords.Length == 0 ? Name(name) : $"{Name(name)} {Nginx.RawWords(rawWords)}");

    private static string Directive(string name, ReadOnlySpan<string> words)
    {
        var text = new StringBuilder().Append(Name(name));
        foreach (var word in words)
            text.Append(' ').Append(Nginx.Word(word));
        return text.ToString();
    }

    private static string Name(string name) =>
        PlainWord.IsMadeOf(name, "_") ? name : throw new FormatException($"`{name}` can't be the name of a directive.");

    private readonly record struct Item(string Name, string Text, NginxBlock? Block = null, string? Comment = null);
}

/// <summary>The user's values for a directive, in the format's own syntax.</summary>
internal static class OverrideValues
{
    /// <summary>Empty for null, one value for a scalar, and several for a list.</summary>
    public static ImmutableArray<string> Read(Entry entry) =>
        entry.Value switch
        {
            ScalarValue { Kind: ScalarKind.Null } => [],
            ScalarValue scalar => [scalar.Spelling],
            ListValue list => [.. list.Items.Select(i => Item(i))],
            _ => throw NotTextError(),
        };

    private static string Item(Value item) =>
        item is ScalarValue { Kind: not ScalarKind.Null } scalar ? scalar.Spelling : throw NotTextError();

    private static FormatException NotTextError() => new("Write a text, a list of texts, or null.");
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

    public static IEnumerable<string> All =>
        OfServer.Concat(OfUpstream).Concat(OfStream).Distinct(StringComparer.Ordinal);

    /// <summary>Empty if nginx doesn't know the directive.</summary>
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

    private static FrozenSet<string> Set(string names) => names.Split(' ').ToFrozenSet(StringComparer.Ordinal);
}
