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
        foreach (var service in ServiceChange.Find(change).Where(LosesMost))
        {
            var (datacenter, name, old, next) = service;
            var lookups = change.Pairs.Lookups.Select(lookup => lookup.New);
            var users = lookups.Where(lookup => lookup.Answer.Instances.Take(1).Any(service.Includes)).ToList();
            report(
                Severity.Warning,
                next[0].Agent.Span,
                $"The service {name} will go from {old.Count} instances to {next.Count} in {datacenter}."
                    + LookupRisk.DescribeUsers(users),
                "Check that the remaining instances can handle all requests.",
                old.Select(instance => instance.Agent.Name),
                users: [new(UserKind.Service, name), .. users.Select(lookup => lookup.User)]
            );
        }
    }

    /// <summary>Whether this rule reports the service of an instance.</summary>
    public static bool LosesMost(TopologyChange change, ServiceInstance instance) =>
        ServiceChange.Find(change).Any(service => service.Includes(instance) && LosesMost(service));

    /// <summary>
    /// Whether a service loses more than half of its instances. The rule service-removed reports a service that loses
    /// all of them. Services on a pool are skipped, because a pool can have any number of machines.
    /// </summary>
    private static bool LosesMost(ServiceChange service) =>
        service.New.Count > 0
        && 2 * service.New.Count < service.Old.Count
        && service.New.TrueForAll(instance => instance.Agent.Pool is null);
}
