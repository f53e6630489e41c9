using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NginxRefusesDirective : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Load balancers of a group share the overrides.
        foreach (var overrides in topology.LoadBalancers.Select(balancer => balancer.Nginx).Distinct())
            foreach (var (directive, ofUpstream) in NginxOverrides.All(overrides))
            {
                var place = ofUpstream ? NginxContext.Upstream : NginxContext.Server;
                var removesDirective = directive.Value is ScalarValue { Kind: ScalarKind.Null };
                // The schema check reports malformed names.
                var isWellFormed = directive.Key.All(c => char.IsAsciiLetterLower(c) || c == '_');
                if (removesDirective || !isWellFormed)
                    continue;
                var places = NginxDirectives.SpansOf(directive.Key).ToList();
                if (places.Contains(place))
                {
                    CheckParameters(directive, report);
                    CheckArguments(directive, ofUpstream, report);
                    continue;
                }

                report(
                    directive.KeySpan,
                    places.Count == 0
                        ? $"nginx doesn't start, because it has no directive `{directive.Key.Truncate()}` "
                            + "for TCP and UDP streams."
                        : $"nginx doesn't start, because `{directive.Key}` doesn't work in "
                            + $"{(ofUpstream ? "an `upstream`" : "a `server`")} block.",
                    Help(directive.Key, places),
                    condition: "directive"
                );
            }
    }

    private static void CheckParameters(Entry directive, Report report)
    {
        var known = NginxParameters.NamesOf(directive.Key).ToList();
        // The rule invalid-override reports other characters.
        var names = NginxParameters.List(directive).Where(parameter => PlainWord.IsMadeOf(parameter.Name, "_.:-"));
        foreach (var (name, value) in names.Where(parameter => !known.Contains(parameter.Name)))
            report(
                value.Span,
                $"nginx doesn't start, because `{directive.Key}` has no parameter `{name.Truncate()}` in streams.",
                Suggestion.Ask(name, known) ?? $"Use only these parameters: {string.Join(", ", known)}.",
                condition: "parameter"
            );
    }

    private static void CheckArguments(Entry directive, bool ofUpstream, Report report)
    {
        var values = directive.Value is ListValue list ? list.Items : [directive.Value];
        foreach (var value in values.Select(value => value.AsLiteral()).OfType<ScalarValue>())
        {
            var arguments = value switch
            {
                { Kind: ScalarKind.Null } => null,
                { Kind: ScalarKind.Boolean, Text: "true" } => ofUpstream ? "" : "on",
                { Kind: ScalarKind.Boolean } => ofUpstream ? null : "off",
                _ => value.Text,
            };
            if (arguments is not null && NginxArguments.FindProblem(directive.Key, arguments) is { } found)
                report(
                    value.Span,
                    $"nginx doesn't start, because `{directive.Key}` {found.Problem}.",
                    found.Help,
                    condition: "arguments"
                );
        }
    }

    private static string Help(string directive, List<NginxContext> places) =>
        places switch
        {
            [] when directive is "proxy_read_timeout" or "proxy_send_timeout" =>
                "Use `proxy_timeout`, which covers both reads and writes.",
            [] when Suggestion.For(directive, NginxDirectives.All) is { } close => $"Did you mean `{close}`?",
            [] => "Remove it. Directives for HTTP work only in a `site`, in a file that `site.include` names.",
            [NginxContext.Upstream] => $"Move it into `{NginxOverrides.Upstream}`.",
            [NginxContext.Server] => $"Move it out of `{NginxOverrides.Upstream}`.",
            _ => "Write it to your own file in /etc/nginx/stream.d.",
        };
}
