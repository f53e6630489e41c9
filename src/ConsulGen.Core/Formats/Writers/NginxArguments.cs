using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>How many arguments a directive takes in a stream. Source: <c>src/stream</c> of nginx 1.29.</summary>
public static partial class NginxArguments
{
    /// <summary>Says why nginx refuses these arguments, as the end of a sentence. Null if it takes them.</summary>
    public static (string Problem, string Help)? FindProblem(string directive, string arguments)
    {
        var words = Word().Matches(arguments);
        if (directive == "access_log" && words is [{ Value: not "off" }])
            return ("needs a format in a stream", "Add the name of a `log_format` from your own file in stream.d.");
        var (min, max) = CountArguments(directive);
        if (words.Count > max)
            return ($"takes at most {Quantity.Format(max, "argument")}", "Put a text with spaces in double quotes.");
        return words.Count < min ? ($"needs {Quantity.Format(min, "argument")}", "Add the missing one.") : null;
    }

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

    [GeneratedRegex("^(js|mqtt|zone_sync)_|_(alpn|cache|protocols)$")]
    private static partial Regex HasManyArguments();

    [GeneratedRegex("""
        "(\\.|[^"\\])*"|'(\\.|[^'\\])*'|(\\.|\S)+
        """)]
    private static partial Regex Word();
}
