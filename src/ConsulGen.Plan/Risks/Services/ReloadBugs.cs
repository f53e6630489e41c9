using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds the services that a known bug of Consul hides while their agents reload.</summary>
internal static class ReloadBugs
{
    public static void Check(TopologyChange change, RiskRule.Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(datacenter => datacenter.New is not null))
            foreach (var issue in KnownIssue.All.Where(issue => issue.Trigger == IssueTrigger.ReloadOfChecks))
                Check(issue, datacenter, change, report);
    }

    private static void Check(
        KnownIssue issue,
        DatacenterChange datacenter,
        TopologyChange change,
        RiskRule.Report report
    )
    {
        var reloaded = datacenter
            .Agents.Where(agent => agent is { Update: HostUpdate.Reload, Old: not null, New: not null })
            .Where(agent => issue.IsIn(agent.Agent.Version) && issue.Affects(agent.Agent, datacenter.New!, change.New))
            .ToDictionary(agent => agent.Name, agent => agent.Agent);
        if (reloaded.Count == 0)
            return;
        var services = change.New.Effects.Catalog.ListServices(datacenter.Name);
        var hidden = services.Where(service => 2 * service.Count(IsHidden) > service.Count()).ToList();
        if (hidden.Count == 0)
            return;
        var instances = hidden.SelectMany(service => service).Where(IsHidden);
        var hosts = instances.Select(instance => reloaded[instance.Agent.Name]).DistinctBy(host => host.Name).ToList();
        var names = HostNames.Short(hidden.Select(service => $"`{service.Key.Truncate()}`"));
        report(
            Severity.Warning,
            instances.First().Span,
            $"{names} on {PlanText.Describe(hosts, change)} will be missing from DNS for a moment, because Consul "
                + $"{hosts[0].Version} has a known bug: {issue.Consequence}",
            $"Deploy to some agents at a time, with `--limit`. {issue.Fix(hosts[0], datacenter.New!, change.New)}",
            hosts.Select(host => host.Name),
            issue,
            users: hidden.Select(service => new ConsulUser(UserKind.Service, service.Key))
        );

        bool IsHidden(ServiceInstance instance) =>
            reloaded.ContainsKey(instance.Agent.Name)
            && instance.ListChecks().Exists(check => check.Definition.Text("status") is not ("passing" or "warning"));
    }
}
