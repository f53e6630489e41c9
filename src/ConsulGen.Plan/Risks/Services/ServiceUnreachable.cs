using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>See <see cref="ServiceAddress"/>.</summary>
internal sealed class ServiceUnreachable : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            foreach (
                var instances in datacenter
                    .Agents.SelectMany(a => FindUnreachable(a).Select(s => (Service: s, Agent: a)))
                    .GroupBy(s => s.Service.Name)
            )
            {
                var (service, first) = instances.First();
                var agents = instances.Select(i => i.Agent).Distinct().ToList();
                report(
                    Severity.Warning,
                    first.SpanOf($"services.{service.Id}.address"),
                    $"The service {service.Name} in {datacenter.Name} gets the address "
                        + $"{service.Definition.Text("address")} on {AgentCount.Describe(agents, "agent")}. Callers "
                        + "on other hosts would connect to themselves.",
                    "Remove `address` from the service. The default is the agent's address.",
                    agents.Select(a => a.Name),
                    users: [new(UserKind.Service, service.Name)]
                );
            }
    }

    private static IEnumerable<Service> FindUnreachable(AgentChange agent) =>
        agent is not { Old: { } old, New: { } next } || agent.Keys.IsEmpty
            ? []
            : next.Services.Where(s =>
                ServiceAddress.IsLocalOnly(next, s.Definition)
                && old.Services.FirstOrDefault(o => o.Id == s.Id) is { } before
                && !ServiceAddress.IsLocalOnly(old, before.Definition)
            );
}
