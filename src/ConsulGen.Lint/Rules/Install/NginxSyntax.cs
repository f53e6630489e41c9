using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>The values that nginx accepts for a directive. Source: <c>src/core/ngx_parse.c</c> of nginx 1.22.</summary>
/// <param name="Pattern">Matches the directive's arguments, without quotes around them.</param>
/// <param name="Expected">Describes them, and completes the sentence "Write …".</param>
/// <param name="AllowsBoolean">Whether YAML's <c>true</c> and <c>false</c> stand for a valid form.</param>
internal sealed partial record NginxSyntax(
    Regex Pattern,
    string Expected,
    bool AllowsBoolean = false,
    bool CanRepeat = false
)
{
    /// <summary>Null for a directive whose values aren't checked.</summary>
    public static NginxSyntax? Find(string directive) =>
        directive switch
        {
            "least_conn" => new(Nothing(), "`true`", AllowsBoolean: true, CanRepeat: true),
            "proxy_buffer_size" => new(Size(), "a whole number of bytes, or one with k or m, such as `64k`"),
            "proxy_connect_timeout" or "proxy_next_upstream_timeout" or "proxy_timeout" => new(
                Time(),
                "whole numbers with w, d, h, m, s or ms, the largest unit first, such as `1m30s` or `1500ms`"
            ),
            "proxy_next_upstream_tries" => new(Number(), "a whole number"),
            "proxy_socket_keepalive" or "tcp_nodelay" => new(Flag(), "`true` or `false`", AllowsBoolean: true),
            "random" => new(RandomMethod(), "`true`, `two` or `two least_conn`", AllowsBoolean: true, CanRepeat: true),
            "server" => new(
                ServerParameters(),
                "a whole number for `max_fails`, and whole seconds for `fail_timeout`, such as `30s` or `1m30s`",
                CanRepeat: true
            ),
            _ => null,
        };

    /// <param name="value">The directive's whole value, or an item of its list.</param>
    /// <param name="whole">The directive's whole value. Only there, a boolean becomes <c>on</c> or <c>off</c>.</param>
    public bool Accepts(ScalarValue value, Value whole)
    {
        if (value.Kind == ScalarKind.Boolean)
            return AllowsBoolean && ReferenceEquals(value, whole);
        // The rule invalid-override reports what ends the directive.
        if (value.Text.AsSpan().ContainsAny(';', '{', '}'))
            return true;
        var text = value.Spelling.Trim(' ');
        var isQuoted = text is ['"', .., '"'] or ['\'', .., '\''];
        // In quotes, a space doesn't start the next argument. Only a time can contain one.
        if (isQuoted)
            text = Pattern == Time() ? UnitAndSpace().Replace(text[1..^1], "$1") : text[1..^1].Replace(' ', '_');
        return Pattern.IsMatch(text);
    }

    [GeneratedRegex(@"^\z")]
    private static partial Regex Nothing();

    [GeneratedRegex(@"^[0-9]{1,12}[kKmM]?\z")]
    private static partial Regex Size();

    [GeneratedRegex(@"^(?=.)(?!.*[0-9]{11})([0-9]+w)?([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?[0-9]*\z")]
    private static partial Regex Time();

    [GeneratedRegex("([a-z]) +")]
    private static partial Regex UnitAndSpace();

    [GeneratedRegex(@"^[0-9]{1,18}\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^(on|off)\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Flag();

    /// <summary>It accepts any other parameter.</summary>
    [GeneratedRegex(
        @"^( *((?!max_fails=|fail_timeout=)[^ ]+|max_fails=[0-9]{1,18}"
            + @"|fail_timeout=(?=[0-9])([0-9]+y)?([0-9]+M)?([0-9]+w)?([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?[0-9]*)"
            + @"(?= |\z))*\z"
    )]
    private static partial Regex ServerParameters();

    [GeneratedRegex(@"^(two( +least_conn)?)?\z")]
    private static partial Regex RandomMethod();
}
