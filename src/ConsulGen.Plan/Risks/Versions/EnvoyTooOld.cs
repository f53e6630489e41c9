using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <remarks>github.com/hashicorp/consul issue 14345.</remarks>
internal sealed class EnvoyTooOld : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            foreach (var agents in ListWithProxies(datacenter, change).GroupBy(a => (a.Old?.Version, a.New?.Version)))
            {
                if (agents.Key is not ({ } old, { } next))
                    continue;
                if (EnvoyVersions.For(old) is not { } before || EnvoyVersions.For(next) is not { } after)
                    continue;
                if (after.Oldest <= before.Oldest)
                    continue;
                report(
                    Severity.Warning,
                    agents.First().SpanOf("consul.version"),
                    $"Proxies in {datacenter.Name} get no configuration after the upgrade, unless they run Envoy "
                        + $"{after}. Consul {next} rejects older ones.",
                    before.Intersect(after) is { } both
                        ? $"Before the upgrade, run Envoy {both}, which both Consul releases support."
                        : $"No Envoy release works with both Consul {old} and {next}. Upgrade to a Consul release "
                            + $"between them first, then upgrade Envoy, then Consul again.",
                    agents.Select(a => a.Name)
                );
            }
    }

    private static IEnumerable<AgentChange> ListWithProxies(DatacenterChange datacenter, TopologyChange change) =>
        change.Pairs.AgentsIn(datacenter).Where(agent => agent.Agent.Mesh.HasServices);
}
