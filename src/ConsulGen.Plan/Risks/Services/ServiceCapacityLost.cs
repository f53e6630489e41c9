using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class ServiceCapacityLost : DatacenterRisk
{
    public override bool InterruptsServices => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        if (datacenter.Old is not { } old || datacenter.New is not { } next)
            return;
        var remaining = ListInstances(next);
        foreach (var before in ListInstances(old))
        {
            var after = remaining[before.Key].ToList();
            // service-removed reports a service without instances.
            if (after.Count == 0 || 2 * after.Count >= before.Count() || after.Exists(agent => agent.Pool is not null))
                continue;
            report(
                Severity.Warning,
                after[0].Span,
                $"The service {before.Key} will go from {before.Count()} instances to {after.Count} in "
                    + $"{datacenter.Name}.",
                "Check that the remaining instances can handle all requests.",
                before.Select(agent => agent.Name)
            );
        }
    }

    private static ILookup<string, Agent> ListInstances(Datacenter datacenter) =>
        datacenter
            .Agents.SelectMany(agent => agent.Services, (agent, service) => (service.Name, Agent: agent))
            .ToLookup(instance => instance.Name, instance => instance.Agent);
}
