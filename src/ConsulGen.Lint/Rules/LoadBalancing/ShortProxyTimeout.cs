using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ShortProxyTimeout : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(l => l.LongestQuerySeconds > 0))
            {
                var own = balancer.Nginx.Map(listener.Name.Name);
                var timeout = own["proxy_timeout"] ?? balancer.Nginx["proxy_timeout"];
                if (timeout is not ScalarValue { Kind: ScalarKind.String or ScalarKind.Integer } value)
                    continue;
                var longest = listener.LongestQuerySeconds;
                if (Seconds(value.Text) is not { } seconds || seconds > longest)
                    continue;
                report(
                    value.Span.Exists ? value.Span : listener.Span,
                    $"nginx interrupts blocking queries after {seconds} seconds, but they can take up to "
                        + $"{Math.Ceiling(longest)} seconds (Consul's query time plus a random delay).",
                    $"Set `proxy_timeout` to more than {(int)Math.Ceiling(longest)} seconds. Or remove the key, and "
                        + $"ConsulGen sets {listener.TimeoutMinutes}m."
                );
            }
    }

    /// <summary>Parses <c>90</c>, <c>10m</c> or <c>1h 30m</c>; null for other text.</summary>
    private static double? Seconds(string text)
    {
        if (text.All(char.IsAsciiDigit))
            text += "s";
        var compact = text.Replace(" ", "", StringComparison.Ordinal);
        return compact.All(c => char.IsAsciiDigit(c) || c is 'm' or 's' or 'h') ? GoDuration.Seconds(compact) : null;
    }
}
