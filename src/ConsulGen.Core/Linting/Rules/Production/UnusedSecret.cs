using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Production;

internal sealed class UnusedSecret()
    : LintRule("unused-secret", Severity.Warning, "A secret is not used", isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var secret in topology.Secrets.Values.Where(s => !IsUsed(topology, s.Name)))
            report(
                secret.Span,
                $"The secret {secret.Name} is defined, but no agent or service uses it.",
                secret.Name switch
                {
                    "gossip_key" => "Set `gossip: { key: { secret: gossip_key } }`, or remove the secret.",
                    "agent_token" => "Set `acl: {}`, which gives it to every agent, or remove the secret.",
                    _ => "Use the secret, or remove it here and on the hosts.",
                }
            );
    }

    private static bool IsUsed(Topology topology, string secret) =>
        (secret == VipPassword.Name && topology.LoadBalancers.Any(b => b.Vip is not null))
        || topology.DistinctAgents.Any(a =>
            SecretValue.IsUsedIn(a.Config, secret) || a.Services.Any(s => SecretValue.IsUsedIn(s.Definition, secret))
        );
}
