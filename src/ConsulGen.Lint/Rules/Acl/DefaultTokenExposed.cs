using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen doesn't drop the token by itself, because DNS and applications use it.</remarks>
internal sealed class DefaultTokenExposed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var exposed =
            from exposure in topology.Effects.Exposures
            where exposure.Missing == Safeguard.NoDefaultToken
            let path = exposure.Path
            group path by path.Span.SpanOr(path.Agent);
        foreach (var paths in exposed)
            report(
                paths.Key,
                $"Anyone who can reach {paths.First().Describe()} can read all nodes, services and checks without a "
                    + $"token. Consul {paths.First().Agent.Version} needs a default token to answer DNS queries, and "
                    + $"also uses it for the API.",
                "If these agents answer no DNS queries, set `agent.ports.dns: -1` on them. Otherwise, upgrade to "
                    + "Consul 1.17, or add `default-token-exposed: \"your reason\"` to `lint.ignore`.",
                fileHelp: "If these agents answer no DNS queries, set `ports.dns: -1` on them. Otherwise, upgrade to "
                    + "Consul 1.17."
            );
    }
}
