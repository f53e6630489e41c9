using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NginxRefusesDirective : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Load balancers of a group share the overrides.
        var reported = new HashSet<MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var balancer in topology.LoadBalancers.Where(b => reported.Add(b.Nginx)))
            foreach (var (directive, ofUpstream) in NginxOverrides.All(balancer.Nginx))
            {
                var place = ofUpstream ? NginxContext.Upstream : NginxContext.Server;
                // A null removes a directive. The schema check reports malformed names.
                if (
                    directive.Value is ScalarValue { Kind: ScalarKind.Null }
                    || !directive.Key.All(c => char.IsAsciiLetterLower(c) || c == '_')
                )
                    continue;
                var places = NginxDirectives.SpansOf(directive.Key).ToList();
                if (places.Contains(place))
                    continue;
                report(
                    directive.KeySpan,
                    places.Count == 0
                        ? $"nginx doesn't start, because it has no directive `{directive.Key.Truncate()}` "
                            + "for TCP and UDP streams."
                        : $"nginx doesn't start, because `{directive.Key}` doesn't work in "
                            + $"{(ofUpstream ? "an `upstream`" : "a `server`")} block.",
                    Help(directive.Key, places)
                );
            }
    }

    private static string Help(string directive, List<NginxContext> places) =>
        places switch
        {
            [] when directive is "proxy_read_timeout" or "proxy_send_timeout" =>
                "Use `proxy_timeout`, which covers both reads and writes.",
            [] when Suggestion.For(directive, NginxDirectives.All) is { } close => $"Did you mean `{close}`?",
            [] => "Remove it. Directives for HTTP don't work here.",
            [NginxContext.Upstream] => $"Move it into `{NginxOverrides.Upstream}`.",
            [NginxContext.Server] => $"Move it out of `{NginxOverrides.Upstream}`.",
            _ => "Write it to your own file in /etc/nginx/stream.d.",
        };
}
