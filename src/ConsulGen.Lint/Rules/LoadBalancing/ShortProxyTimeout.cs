namespace ConsulGen.Lint;

internal sealed class ShortProxyTimeout()
    : LintRule("short-proxy-timeout", Severity.Warning, "A load balancer interrupts blocking queries")
{
    private const double Standard = 600;

    public override void Check(Topology topology, Report report)
    {
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(IsHttp))
            {
                var own = balancer.Nginx.Map(listener.Name.Name);
                var timeout = own["proxy_timeout"] ?? balancer.Nginx["proxy_timeout"];
                if (
                    timeout is not ScalarValue { Kind: ScalarKind.String or ScalarKind.Integer } value
                    || Seconds(value.Text) is not { } seconds
                )
                    continue;
                // Consul adds up to 1/16, so that queries don't all end at the same time.
                var longest = listener.Backends.Max(LongestQuery) * 17 / 16;
                if (seconds > longest)
                    continue;
                report(
                    value.Span.Exists ? value.Span : listener.Span,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"nginx interrupts blocking queries after {seconds} seconds, but they can take up to "
                            + $"{Math.Ceiling(longest)} seconds (Consul's query time plus a random delay)."
                    ),
                    $"Set `proxy_timeout` to more than {(int)Math.Ceiling(longest)} seconds. Or remove the key, and "
                        + $"ConsulGen sets 11m (660 seconds)."
                );
            }
    }

    /// <summary>In seconds, from <c>max_query_time</c> (since 1.7.0); 0 if it is unknown.</summary>
    private static double LongestQuery(Agent agent) =>
        agent.Config["max_query_time"] switch
        {
            null => Standard,
            // It doesn't limit queries without `wait`.
            ScalarValue time when GoDuration.Seconds(time.Text) is { } limit => Math.Max(limit, agent.DefaultQueryTime),
            _ => 0,
        };

    /// <summary>Parses <c>90</c>, <c>10m</c> or <c>1h 30m</c>; null for other text.</summary>
    private static double? Seconds(string text)
    {
        if (text.All(char.IsAsciiDigit))
            text += "s";
        var compact = text.Replace(" ", "", StringComparison.Ordinal);
        return compact.All(c => char.IsAsciiDigit(c) || c is 'm' or 's' or 'h') ? GoDuration.Seconds(compact) : null;
    }

    private static bool IsHttp(Listener listener) =>
        listener is { Name.Name: "http" or "https", Backends.IsEmpty: false };
}
