using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The arguments that a directive takes in a stream. Source: <c>src/stream</c> of nginx 1.29.</summary>
public static partial class NginxArguments
{
    /// <summary>Says why nginx refuses these arguments, as the end of a sentence. Null if it takes them.</summary>
    public static (string Problem, string Help)? FindProblem(string directive, string arguments)
    {
        var words = Word().Matches(arguments).Select(word => word.Value.Trim('"', '\'')).ToList();
        if (directive == "access_log" && (words is [not "off"] || (words is [_, var format, ..] && IsOption(format))))
            return ("needs a format in a stream", "Add the name of a `log_format` from your own file in stream.d.");
        var (min, max) = CountArguments(directive);
        if (words.Count > max)
            return ($"takes at most {Quantity.Format(max, "argument")}", "Put a text with spaces in double quotes.");
        if (words.Count < min)
            return ($"needs {Quantity.Format(min, "argument")}", "Add the missing one.");
        // The rule invalid-override reports these characters.
        foreach (var (position, word) in words.Index().Where(word => word.Item.IndexOfAny([';', '{', '}', '#']) < 0))
            if (FindExpected(directive, position, word) is { } expected)
                return ($"doesn't accept `{word.Truncate()}` in a stream", $"Use {expected}.");
        return null;

        static bool IsOption(string word) => word.Split('=') is ["buffer" or "flush" or "gzip" or "if", _, ..];
    }

    /// <summary>What nginx expects instead of this argument. Null if it may accept the argument.</summary>
    private static string? FindExpected(string directive, int position, string word) =>
        (directive, position) switch
        {
            ("allow" or "deny", _) when word is not ("all" or "unix:") && !IsNetwork(word) =>
                "an IP address, a network such as 10.0.0.0/8, or `all`",
            ("error_log", > 0) when !LogLevel().IsMatch(word) =>
                "debug, info, notice, warn, error, crit, alert or emerg",
            ("hash", 0) when HttpVariable().IsMatch(word) => "a variable of streams, such as `$remote_addr`",
            ("hash", 1) when word != "consistent" => "`consistent`, or only one argument",
            ("random", 0) when word != "two" => "`two`, or `true`",
            _ when FlagDirective().IsMatch(directive) && word.ToLowerInvariant() is not ("on" or "off") =>
                "`true` or `false`",
            _ when directive.EndsWith("_timeout", StringComparison.Ordinal) && !Time().IsMatch(word) =>
                "a time such as `90s` or `1h30m`",
            _ when directive.EndsWith("_buffer_size", StringComparison.Ordinal) && !Size().IsMatch(word) =>
                "a size such as `16k`",
            ("proxy_next_upstream_tries" or "proxy_requests" or "proxy_responses", _)
                when !word.All(char.IsAsciiDigit) => "a whole number",
            _ => null,
        };

    /// <summary>nginx allows leading zeros.</summary>
    private static bool IsNetwork(string word) =>
        LeadingZeros().Replace(word, "") is var text && (Address.IsIP(text) || Network.IsCidr(text));

    private static (int Min, int Max) CountArguments(string directive) =>
        directive switch
        {
            "hash" or "least_time" or "proxy_bind" or "ssl_session_cache" or "zone" => (1, 2),
            "limit_conn" or "proxy_ssl_conf_command" or "set" or "ssl_conf_command" => (2, 2),
            "least_conn" => (0, 0),
            "random" => (0, 2),
            "access_log" or "error_log" or "health_check" or "listen" or "resolver" or "server" or "server_name" =>
                (0, int.MaxValue),
            _ when HasManyArguments().IsMatch(directive) => (0, int.MaxValue),
            _ => (1, 1),
        };

    [GeneratedRegex(
        "^(limit_conn_dry_run|proxy_(half_close|next_upstream|protocol|socket_keepalive|ssl)|tcp_nodelay"
            + "|proxy_ssl_(server_name|session_reuse|verify)|ssl_(prefer_server_ciphers|preread|session_tickets))$"
    )]
    private static partial Regex FlagDirective();

    [GeneratedRegex("^(debug(_[a-z]+)?|info|notice|warn|error|crit|alert|emerg)$")]
    private static partial Regex LogLevel();

    [GeneratedRegex(@"\$(args|query_string|request_(method|uri)|uri|(arg|cookie|http)_\w+)\b")]
    private static partial Regex HttpVariable();

    [GeneratedRegex("^ *[0-9][0-9 yMwdhms]*$")]
    private static partial Regex Time();

    [GeneratedRegex("^[0-9]+[kKmM]?$")]
    private static partial Regex Size();

    [GeneratedRegex("(?<=^|[./])0+(?=[0-9])")]
    private static partial Regex LeadingZeros();

    [GeneratedRegex("^(js|mqtt|zone_sync)_|_(alpn|cache|protocols)$")]
    private static partial Regex HasManyArguments();

    [GeneratedRegex("""
        "(\\.|[^"\\])*"|'(\\.|[^'\\])*'|(\\.|\S)+
        """)]
    private static partial Regex Word();
}
