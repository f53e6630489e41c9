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
            foreach (var agents in ListWithProxies(datacenter, change).GroupBy(Classify))
            {
                if (agents.Key is not ({ } old, { } next, var severity))
                    continue;
                if (EnvoyVersions.For(old) is not { } before || EnvoyVersions.For(next) is not { } after)
                    continue;
                if (after.Oldest <= before.Oldest)
                    continue;
                report(
                    severity,
                    agents.First().SpanOf("consul.version"),
                    $"Proxies in {datacenter.Name} get no configuration after the upgrade, unless they run Envoy "
                        + $"{after}. Consul {next} rejects older ones.",
                    before.Intersect(after) is { } both
                        ? $"Before the upgrade, run Envoy {both}, which both Consul releases support."
                        : $"No Envoy release works with both Consul {old} and {next}. Upgrade to a Consul release "
                            + $"between them first, then upgrade Envoy, then Consul again.",
                    agents.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
            }
    }

    /// <summary>The inventory doesn't show whether Nomad's jobs have proxies, so they get only an info.</summary>
    private static (ConsulVersion? Old, ConsulVersion? New, Severity Severity) Classify(AgentChange agent) =>
        (agent.Old?.Version, agent.New?.Version, agent.Agent.Mesh.HasServices ? Severity.Warning : Severity.Info);

    private static IEnumerable<AgentChange> ListWithProxies(DatacenterChange datacenter, TopologyChange change) =>
        change
            .Pairs.AgentsIn(datacenter)
            .Where(pair => pair.Agent.Mesh.HasServices || (pair.Agent.RunsJobs && change.New.UsesMesh));
}
