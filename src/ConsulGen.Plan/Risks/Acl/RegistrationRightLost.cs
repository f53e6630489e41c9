using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>An agent writes a registration and its health to the catalog with the token that has made it.</summary>
internal sealed class RegistrationRightLost : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var unregistered = change.Pairs.BrokenLookups.SelectMany(lookup => lookup.New.Answer.Instances);
        var instances = Find(change).ExceptBy(unregistered.Select(InstanceKey.From), InstanceKey.From);
        foreach (var alike in instances.GroupBy(instance => (App: instance.App!.Name, Service: instance.Name)))
        {
            var user = new ConsulUser(UserKind.App, alike.Key.App);
            var service = alike.Key.Service.Truncate();
            var hosts = alike.Select(instance => instance.Agent).ToList();
            report(
                Severity.Error,
                alike.First().Span,
                $"{user.ToString().Capitalize()} on {PlanText.Describe(hosts, change)} may no longer register "
                    + $"`{service}`. Its health stops changing, and new instances stay out of the catalog.",
                $"Keep `write` on `service \"{service}\"`, in this spelling. Or remove the service from `registers`.",
                hosts.Select(host => host.Name),
                users: [user],
                objects: [new(ObjectKind.App, alike.Key.App), new(ObjectKind.Service, alike.Key.Service)]
            );
        }
    }

    /// <summary>The instances that may not register, although their predecessors could.</summary>
    public static IEnumerable<ServiceInstance> Find(TopologyChange change) =>
        from pair in change.Pairs.Instances
        where pair.IsSuccession && change.New.Effects.Rights.DeniesRegistration(pair.New, orUnknown: true)
        where !change.OldOf(pair.Old!.Agent.Datacenter).Effects.Rights.DeniesRegistration(pair.Old, orUnknown: true)
        select pair.New!;
}
