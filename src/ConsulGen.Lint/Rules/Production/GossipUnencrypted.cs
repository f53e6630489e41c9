using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipUnencrypted() : DatacenterRule(isForProduction: true)
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var plain = datacenter.Agents.Where(a => !a.Gossip.HasKey && !a.Automatic.RequestsConfiguration).ToList();
        if (plain.Count > 0)
            report(
                plain.Count == 1 ? plain[0].Span : datacenter.Span,
                $"{AgentNames.Describe(plain, datacenter)} {(plain.Count == 1 ? "sends" : "send")} gossip without "
                    + $"encryption. Anyone on the network can read it and join the cluster.",
                "Set `gossip: true` at the top of the inventory to turn on encryption. `consulgen secrets` creates "
                    + "the key. For a running cluster, `consulgen plan` shows the steps."
            );
        foreach (
            var agent in datacenter.Agents.Where(a =>
                a.Gossip is { HasKey: true } and not { VerifiesIncoming: true, VerifiesOutgoing: true }
            )
        )
            report(
                agent.SpanOf(
                    agent.Config[agent.Gossip.VerifiesOutgoing ? "encrypt_verify_incoming" : "encrypt_verify_outgoing"]
                ),
                $"Agents still {(agent.Gossip.VerifiesOutgoing ? "accept" : "send")} gossip without encryption.",
                "Set `gossip: { verify: full }`. For a running cluster, `consulgen plan` shows the steps."
            );
    }
}
