using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class GossipUnencrypted() : DatacenterRule(isForProduction: true)
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var plain = datacenter.Agents.Where(a => !a.Gossip.HasKey && !a.Automatic.RequestsConfiguration).ToList();
        report.ForHosts(
            plain,
            agent => plain.Count == 1 ? agent.Span : datacenter.Span,
            hosts => $"{hosts.With("sends", "send", datacenter)} gossip without "
                + $"encryption. Anyone on the network can read it and join the cluster.",
            "Set `gossip: true` at the top of the inventory to turn on encryption. `consulgen secrets` creates "
                + "the key. For a running cluster, `consulgen plan` shows the steps.",
            fileHelp: "Set `encrypt` on all agents to one key from `consul keygen`. In a running cluster, begin "
                + "with `encrypt_verify_outgoing` and `encrypt_verify_incoming` off, and turn them on in this "
                + "order.",
            condition: "no-key"
        );
        foreach (var agent in datacenter.Agents.Where(a => a.Gossip.HasKey))
        {
            if (!agent.Gossip.VerifiesOutgoing)
                ReportUnverified(agent, "encrypt_verify_outgoing", "send", report);
            else if (!agent.Gossip.VerifiesIncoming)
                ReportUnverified(agent, "encrypt_verify_incoming", "accept", report);
        }
    }

    private static void ReportUnverified(Agent agent, string key, string verb, Report report) =>
        report(
            agent.SpanOf(agent.Config[key]),
            $"Agents still {verb} gossip without encryption.",
            "Set `gossip: { verify: full }`. For a running cluster, `consulgen plan` shows the steps.",
            fileHelp: agent.Gossip.VerifiesOutgoing
                ? "When all agents have `encrypt_verify_outgoing`, remove `encrypt_verify_incoming: false`, and "
                    + "restart them."
                : "Turn on `encrypt_verify_outgoing` on all agents. After that, turn on `encrypt_verify_incoming`.",
            condition: "not-enforced"
        );
}
