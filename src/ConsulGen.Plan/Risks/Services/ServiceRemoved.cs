using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A reload deregisters a service whose definition is gone: Consul's documentation "consul reload".</summary>
internal sealed class ServiceRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["services.id", "services.name"];

    /// <summary>Judges a new ID or another case of the name as safe, because look-ups ignore both.</summary>
    public override bool Judges(Difference difference, TopologyChange change) => difference.OldOwner is not null;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var service in ServiceChange.Find(change))
        {
            var (datacenter, name, old, next) = service;
            if (next.Count > 0 || service.BreaksLookup(change))
                continue;
            report(
                Severity.Warning,
                old[0].Span,
                $"The service {name} will go from {Quantity.Format(old.Count, "instance")} to none in {datacenter}. "
                    + "Programs that look it up find nothing.",
                "Check that nothing uses it. To rename a service, register both names until all its users have moved.",
                old.Select(instance => instance.Agent.Name),
                users: [new(UserKind.Service, name)]
            );
        }
    }
}
