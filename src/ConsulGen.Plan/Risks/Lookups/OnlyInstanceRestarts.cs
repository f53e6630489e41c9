using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports, in one warning, all look-ups whose instances are all down during a restart. With Consul 1.22.7, DNS
/// answered NXDOMAIN for 8 seconds.
/// </summary>
internal sealed class OnlyInstanceRestarts : RiskRule
{
    private const int MaxNames = 50;
    private const string ChooseTime = "Deploy at a time when these users can do without an answer.";

    public override bool EndsWithDeployment => true;

    public override void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report)
    {
        if (!change.Agents.Any(agent => agent.Restarts))
            return;
        var timeline = new Timeline(change, stages);
        ReportLookups(change, new LookupSimulator(change, timeline), report);
        ReportListeners(change, timeline, report);
    }

    private static void ReportLookups(TopologyChange change, LookupSimulator simulator, Report report)
    {
        var hidden = new List<Dependency>();
        var restarting = new List<Agent>();
        foreach (var dependency in simulator.ListDependencies())
        {
            if (simulator.FindRestartsThatCauseOutage(dependency) is not [_, ..] found)
                continue;
            hidden.Add(dependency);
            restarting.AddRange(found);
        }

        if (hidden.Count == 0)
            return;
        var lookups = hidden.ConvertAll(dependency => dependency.Lookup);
        var hosts = restarting.DistinctBy(host => host.BundlePath).ToList();
        var services = hidden.Select(NameService).Distinct().Order(StringComparer.Ordinal).ToList();
        var names = HostNames.Short(services.Select(name => $"`{name.Truncate()}`"), MaxNames);
        var reason = services.Count > 1 ? "Each has its only instance there." : "Its only instance is there.";
        var help = $"{ChooseTime} Or first add another instance, and deploy that by itself.";
        if (hidden.TrueForAll(dependency => dependency.New[0].IsElected))
            (reason, help) = ("Only the leader answers, and any member can be the leader.", ChooseTime);
        report(
            Severity.Warning,
            hosts[0].Span,
            $"Lookups of {names} find nothing for some seconds, while {DescribeRestart(hosts, change)}. {reason}"
                + LookupRisk.DescribeUsers(lookups, services.Count > 1 ? "them" : "it"),
            help,
            hosts.Select(host => host.Name),
            users: lookups.Select(lookup => lookup.User)
        );
    }

    /// <summary>Servers restart one at a time, and another rule reports the restart of a single server.</summary>
    private static void ReportListeners(TopologyChange change, Timeline timeline, Report report)
    {
        var gaps =
            from balancer in change.LoadBalancers
            where balancer is { Old: not null, New: not null }
            from listener in balancer.Old!.Listeners
            where listener.Role == Role.Client
            let backends = listener.Backends.Select(old => timeline.FindChange(old)?.New ?? old).ToList()
            where timeline.RestartTogether(backends)
            group balancer.New! by DescribeRestart(backends, change);
        foreach (var balancers in gaps)
            report(
                Severity.Warning,
                balancers.First().Span,
                $"Callers of {HostNames.Short(balancers.Select(balancer => balancer.Name).Distinct())} reach no "
                    + $"client for some seconds, while {balancers.Key}.",
                $"{ChooseTime} Or first add another client, and deploy that by itself.",
                balancers.Select(balancer => balancer.Name)
            );
    }

    private static string DescribeRestart(List<Agent> hosts, TopologyChange change)
    {
        var place = PlanText.Describe(hosts, change);
        return hosts.Count > 1 ? $"the agents on {place} restart" : $"the agent on {place} restarts";
    }

    /// <summary>The service with what selects its instances, such as <c>primary.db</c>.</summary>
    private static string NameService(Dependency dependency)
    {
        var instance = dependency.New[0];
        var target = dependency.Lookup.Target;
        return target.Kind == TargetKind.Service ? target.FullName : instance.SidecarFor ?? instance.Name;
    }
}
