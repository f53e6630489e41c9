using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipVerificationConflict : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // gossip-key-differs reports agents without a key.
        foreach (var agents in topology.DistinctConfigs.Where(a => a.Gossip.HasKey).GroupBy(a => a.Datacenter))
        {
            var sender = agents.FirstOrDefault(agent => !agent.Gossip.VerifiesOutgoing);
            if (sender is null || !agents.Any(agent => agent.Gossip.VerifiesIncoming))
                continue;
            var datacenter = agents.Key;
            var hasSeveralAgents = topology.Datacenters.Any(d => d.Name == datacenter && d.Agents.Length > 1);
            if (hasSeveralAgents)
                report(
                    sender.SpanOf(sender.Config["encrypt_verify_outgoing"]),
                    $"Agents with `encrypt_verify_outgoing: false` send unencrypted gossip, which agents in "
                        + $"{datacenter} reject. They can't form a cluster.",
                    "Remove `encrypt_verify_outgoing`. While you introduce encryption, set "
                        + "`encrypt_verify_incoming: false` on all agents instead."
                );
        }
    }
}
