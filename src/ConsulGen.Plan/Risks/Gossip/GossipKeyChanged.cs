using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// An agent uses <c>encrypt</c> only if its data directory has no keyring file (<c>agent/keyring.go</c>; run with 1.6.5
/// and 1.10.11).
/// </summary>
internal sealed class GossipKeyChanged : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var agents = datacenter
                .Agents.Where(change.RotatesGossipKey)
                .Where(a => a is not { Old.KeepsKeyring: true, New.KeepsKeyring: true })
                .ToList();
            if (agents is [var first, ..])
                report(
                    Severity.Error,
                    first.SpanOf("encrypt"),
                    $"The gossip key of {AgentCount.Describe(agents, "agent")} in {datacenter.Name} changes. Without "
                        + "a keyring file, an agent that restarts during the rotation has only one of the keys, and "
                        + "can't gossip.",
                    "First deploy the inventory without `disable_keyring_file`. Change the key in a second change.",
                    agents.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
        }
    }
}
