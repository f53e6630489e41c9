using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>
/// The parameters of <c>listen</c> and of an upstream's <c>server</c> in nginx's streams. Source: the documentation of
/// ngx_stream_core_module and ngx_stream_upstream_module 1.29. <c>NginxDirectivesTests</c> tries them with nginx 1.22.
/// </summary>
internal static class NginxParameters
{
    /// <summary>Each parameter of a directive, with what it requires. That is null if nginx 1.22 has it.</summary>
    private static readonly Dictionary<string, Dictionary<string, string?>> Known = new()
    {
        ["listen"] = Join(
            (null, "backlog bind fastopen ipv6only proxy_protocol rcvbuf reuseport sndbuf so_keepalive ssl udp"),
            ("nginx 1.25.5 or later", "accept_filter default_server deferred setfib")
        ),
        ["server"] = Join(
            (null, "backup down fail_timeout max_conns max_fails weight"),
            ("nginx 1.27.3 or later", "resolve service"),
            (NginxDirectives.Plus, "slow_start")
        ),
    };

    /// <summary>The names of all parameters of a directive. Empty for a directive without a list.</summary>
    public static IEnumerable<string> NamesOf(string directive) =>
        Known.GetValueOrDefault(directive)?.Keys.AsEnumerable() ?? [];

    /// <summary>Such as "nginx 1.25.5 or later". Null if each nginx has the parameter, or none.</summary>
    public static string? FindRequirement(string directive, string parameter) =>
        Known.GetValueOrDefault(directive)?.GetValueOrDefault(parameter);

    /// <summary>The parameters in the inventory's <c>listen</c> or <c>server</c>. Empty for other directives.</summary>
    public static IEnumerable<(string Name, ScalarValue Value)> List(Entry directive) =>
        from value in Known.ContainsKey(directive.Key) ? directive.Value.Leaves().OfType<ScalarValue>() : []
        where value is { Kind: ScalarKind.String, HasPlaceholders: false }
        let words = value.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        // The first word of `listen` is its address. ConsulGen writes that of a server.
        from word in words.Skip(directive.Key == "listen" ? 1 : 0)
        select (word.Trim('"', '\'').Split('=')[0], value);

    private static Dictionary<string, string?> Join(params (string? Requirement, string Names)[] groups) =>
        groups.SelectMany(g => g.Names.Split(' '), (g, name) => (name, g.Requirement)).ToDictionary();
}
