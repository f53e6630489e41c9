using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipVerificationConflict : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // gossip-key-differs reports agents without a key.
        foreach (var agents in topology.DistinctConfigs.Where(a => a.Gossip.HasKey).GroupBy(a => a.Datacenter))
            if (
                agents.FirstOrDefault(a => !a.Gossip.VerifiesOutgoing) is { } sender
                && agents.Any(a => a.Gossip.VerifiesIncoming)
                && topology.Datacenters.Any(d => d.Name == agents.Key && d.Agents.Length > 1)
            )
                report(
                    sender.SpanOf(sender.Config["encrypt_verify_outgoing"]),
                    $"Agents with `encrypt_verify_outgoing: false` send unencrypted gossip, which agents in "
                        + $"{agents.Key} reject. They can't form a cluster.",
                    "Remove `encrypt_verify_outgoing`. While you introduce encryption, set "
                        + "`encrypt_verify_incoming: false` on all agents instead."
                );
    }
}
