using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Consul counts an instance without a check as healthy, as long as its agent runs.</summary>
internal sealed class ServiceSpread : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var services =
            from pair in change.Pairs.Instances
            where Spreads(pair, change)
            group pair.New! by pair.New!.Name;
        foreach (var instances in services)
        {
            var hosts = instances.Select(instance => instance.Agent).ToList();
            var user = new ConsulUser(UserKind.Service, instances.Key);
            report(
                Severity.Warning,
                instances.First().Span,
                $"{user.ToString().Capitalize()} spreads to {PlanText.Describe(hosts, change)} without a health check. "
                    + "DNS returns these instances, even if nothing listens there.",
                "Check that the service is on the right level of the inventory. If it runs there, give it a check.",
                hosts.Select(host => host.Name),
                users: [user]
            );
        }
    }

    /// <summary>Whether a running service gets an instance without a check on a host that exists already.</summary>
    public static bool Spreads(Pair<ServiceInstance> pair, TopologyChange change)
    {
        if (pair is not { Relation: Relation.Addition, New: { IsDerived: false, IsExternal: false, App: null } added })
            return false;
        var host = change.Pairs.Hosts.Find(added.Agent);
        var hostHadIt = change.Pairs.Hosts.IsPredecessor(pair.Old!.Agent, added.Agent);
        return host.IsSuccession && !hostHadIt && added.ListChecks().Count == 0;
    }
}
