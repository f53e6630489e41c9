using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NginxVersionRequired : LintRule
{
    private const string Help =
        "Remove it. If your load balancers have that, add `nginx-version-required: \"your reason\"` to `lint.ignore`.";

    public override void Check(Topology topology, Report report)
    {
        // Load balancers of a group share the overrides.
        foreach (var overrides in topology.LoadBalancers.Select(balancer => balancer.Nginx).Distinct())
            foreach (var (directive, ofUpstream) in NginxOverrides.All(overrides))
            {
                if (directive.Value.HoldsNull)
                    continue;
                var context = ofUpstream ? NginxContext.Upstream : NginxContext.Server;
                if (NginxDirectives.FindRequirement(directive.Key, context) is { } required)
                    report(directive.KeySpan, Describe($"`{directive.Key}`", required), Help, condition: "directive");
                foreach (var (name, value) in NginxParameters.List(directive))
                    if (NginxParameters.FindRequirement(directive.Key, name) is { } build)
                        report(
                            value.Span,
                            Describe($"The parameter `{name}` of `{directive.Key}`", build),
                            Help,
                            condition: "parameter"
                        );
            }
    }

    private static string Describe(string subject, string required) =>
        $"{subject} requires {required}. Others, such as nginx 1.22 of Debian 12, reject the configuration.";
}
