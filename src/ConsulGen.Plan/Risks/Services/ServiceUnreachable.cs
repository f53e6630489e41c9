using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports a service that gets an address which only its own host reaches. See <see cref="ServiceAddress"/>.
/// </summary>
internal sealed class ServiceUnreachable : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var services =
            from pair in change.Pairs.Instances
            where pair is { Old: not null, New.IsExternal: false } && IsLocalOnly(pair.New) && !IsLocalOnly(pair.Old)
            group pair.New! by pair.New!.Name;
        foreach (var instances in services)
        {
            var address = instances.First().Definition["address"]!;
            var hosts = instances.Select(instance => instance.Agent).ToList();
            report(
                Severity.Warning,
                address.Span,
                $"The service {instances.Key} gets the address {address} on {PlanText.Describe(hosts, change)}. "
                    + "Callers on other hosts would connect to themselves.",
                "Remove `address` from the service. The default is the agent's address.",
                hosts.Select(host => host.Name),
                users: [new(UserKind.Service, instances.Key)]
            );
        }
    }

    private static bool IsLocalOnly(ServiceInstance instance) =>
        ServiceAddress.IsLocalOnly(instance.Agent, instance.Definition);
}
