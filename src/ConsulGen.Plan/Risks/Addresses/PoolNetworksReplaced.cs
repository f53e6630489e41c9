using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A machine of a pool keeps the firewall of its image until it is replaced.</summary>
internal sealed class PoolNetworksReplaced : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var agent in change.Agents)
        {
            if (agent.Old?.Pool is not { } old || agent.New?.Pool is not { } next || agent.Old.Firewall is null)
                continue;
            var onlyAdds = old.Networks.All(new AddressSet(next.Networks).Contains);
            var onlyRemoves = next.Networks.All(new AddressSet(old.Networks).Contains);
            if (onlyAdds || onlyRemoves)
                continue;
            report(
                Severity.Error,
                agent.Agent.Span,
                $"Old and new machines of {agent.Name} can't reach each other, because their firewalls accept "
                    + "different `networks`.",
                "Add the new networks, and replace the machines. Then move them, and remove the old networks.",
                [agent.Name]
            );
        }
    }
}
