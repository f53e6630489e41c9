using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Planning.Changes;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Planning.Risks.Services;

/// <summary>A reload deregisters a service whose definition is gone: Consul's documentation "consul reload".</summary>
internal sealed class ServiceRemoved()
    : RiskRule("service-removed", Severity.Warning, "The last instance of a service is removed")
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter.Old is not { } old || datacenter.New is not { } next)
                continue;
            var left = next.Agents.SelectMany(a => a.Services).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
            var gone = datacenter
                .Agents.Where(a => a.Old is { } before && before.Datacenter == old.Name)
                .SelectMany(a => (a.Old?.Services ?? []).Select(s => (Service: s, Agent: a)))
                .Where(s => !left.Contains(s.Service.Name))
                .GroupBy(s => s.Service.Name, StringComparer.Ordinal);
            foreach (var instances in gone)
                report(
                    Severity.Warning,
                    instances.First().Agent.PlaceOf("services." + instances.First().Service.Id),
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"The service {instances.Key} will go from {Quantity.Format(instances.Count(), "instance")} to "
                            + $"none in {datacenter.Name}. Programs that look it up find nothing."
                    ),
                    "Check that nothing uses it. To rename a service, register both names until all its users have "
                        + "moved.",
                    instances.Select(i => i.Agent.Name)
                );
        }
    }
}
