using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class ServiceCapacityLost : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["clients"];

    /// <summary>The catalog shows what a client adds or takes away, unless it can run any service.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.OldHost is not Agent removed || !Catalog.CanRunAnyService(removed);

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var (datacenter, name, old, next) in ServiceChange.Find(change))
        {
            // service-removed reports a service without instances.
            if (next.Count == 0 || 2 * next.Count >= old.Count || next.Exists(one => one.Agent.Pool is not null))
                continue;
            report(
                Severity.Warning,
                next[0].Agent.Span,
                $"The service {name} will go from {old.Count} instances to {next.Count} in {datacenter}.",
                "Check that the remaining instances can handle all requests.",
                old.Select(instance => instance.Agent.Name),
                users: [new(UserKind.Service, name)]
            );
        }
    }
}
