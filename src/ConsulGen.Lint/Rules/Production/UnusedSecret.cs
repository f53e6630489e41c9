using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnusedSecret() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Secrets.IsEmpty)
            return;
        var settings = topology.DistinctAgents.SelectMany(a => a.Services.Select(s => s.Definition).Prepend(a.Config));
        var used = settings.SelectMany(SecretValue.NamesIn).ToHashSet();
        if (topology.LoadBalancers.Any(b => b.Vip is not null))
            used.Add(VipPassword.Name);
        foreach (var secret in topology.Secrets.Values.Where(s => !used.Contains(s.Name)))
            report(
                secret.Span,
                $"The secret {secret.Name} is defined, but no agent or service uses it.",
                secret.Name switch
                {
                    "gossip_key" => "Set `gossip: { key: { secret: gossip_key } }`, or remove the secret.",
                    "agent_token" => "Set `acl: true`, which gives it to every agent, or remove the secret.",
                    _ => "Use the secret, or remove it here and on the hosts.",
                }
            );
    }
}
