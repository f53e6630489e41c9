using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A reload deregisters a service whose definition is gone: Consul's documentation "consul reload".</summary>
internal sealed class ServiceRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            Check(datacenter, change.New, report);
    }

    private static void Check(DatacenterChange datacenter, Topology topology, Report report)
    {
        if (datacenter.Old is not { } old || datacenter.New is not { } next)
            return;
        var left = next.Agents.SelectMany(a => a.Services).Select(s => s.Name).ToHashSet();
        var gone = datacenter
            .Agents.Where(a => a.Old is { } before && before.Datacenter == old.Name)
            .SelectMany(a => (a.Old?.Services ?? []).Select(s => (Service: s, Agent: a)))
            .Where(s => !left.Contains(s.Service.Name))
            .GroupBy(s => s.Service.Name);
        var users = NameReference.FindServices(topology).Where(r => (r.TargetDatacenter ?? next.Name) == next.Name);
        foreach (var instances in gone)
            report(
                Severity.Warning,
                instances.First().Agent.SpanOf("services." + instances.First().Service.Id),
                $"The service {instances.Key} will go from {Quantity.Format(instances.Count(), "instance")} to "
                    + $"none in {datacenter.Name}. Programs that look it up find nothing."
                    + RemainingUsers.Describe(users, instances.Key),
                "Check that nothing uses it. To rename a service, register both names until all its users have moved.",
                instances.Select(i => i.Agent.Name)
            );
        ReportTags(datacenter, topology, left, report);
    }

    /// <summary>Reports tags that no instance of a remaining service has anymore.</summary>
    private static void ReportTags(DatacenterChange datacenter, Topology topology, HashSet<string> left, Report report)
    {
        var lost = (
            from agent in datacenter.Agents
            where agent.ChangesUnder("services").Any() && agent.Old!.Datacenter == datacenter.Name
            from service in agent.Old!.Services
            where left.Contains(service.Name)
            from tag in TagsOf(service)
            select (Agent: agent, Service: service, Tag: tag)
        ).ToList();
        if (lost.Count == 0)
            return;
        var kept = datacenter
            .New!.Agents.SelectMany(a => a.Services)
            .SelectMany(s => TagsOf(s).Select(t => (s.Name, t)))
            .ToHashSet();
        var gone = lost.Where(l => !kept.Contains((l.Service.Name, l.Tag)));
        foreach (var service in gone.GroupBy(l => l.Service.Name))
        {
            var (agent, first, tag) = service.FirstOrDefault(s => IsUsed(s.Service, s.Tag, topology), service.First());
            report(
                IsUsed(first, tag, topology) ? Severity.Warning : Severity.Info,
                agent.SpanOf($"services.{first.Id}.tags", "services"),
                $"No instance of {first.Name} in {datacenter.Name} will have the tag `{tag.Truncate()}`. "
                    + "Lookups with this tag find nothing.",
                "Check that no DNS name, template, prepared query or Prometheus job uses the tag.",
                service.Select(s => s.Agent.Name)
            );
        }
    }

    private static bool IsUsed(Service service, string tag, Topology topology) =>
        topology.Monitoring?.Jobs.Any(job => job.Tag == tag) is true
        || topology.PreparedQueries.Any(query =>
            query.Definition.Text("service") == service.Name
            && query.Definition["tags"].ListItems<ScalarValue>().Any(one => one.Text.TrimStart('!') == tag)
        );

    private static IEnumerable<string> TagsOf(Service service) =>
        service.Definition["tags"] is ListValue tags ? tags.Items.OfType<ScalarValue>().Select(t => t.Text) : [];
}
