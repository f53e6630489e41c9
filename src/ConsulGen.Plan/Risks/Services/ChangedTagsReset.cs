using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A reload registers every service of the agent again, with the tags of its file (Consul 1.10 to 1.18).
/// </summary>
internal sealed class ChangedTagsReset : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["services.enable_tag_override"];

    /// <summary>
    /// Leaves turning off the override unjudged, because the inventory doesn't show who has set the tags.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.OldOwner?.Flag("enable_tag_override") is not true;

    public override void Check(TopologyChange change, Report report)
    {
        var services =
            from agent in change.Agents
            where agent is { Update: HostUpdate.Reload or HostUpdate.Restart }
            from service in agent.New!.AllServices.Where(AllowsTagOverride)
            where agent.Old!.AllServices.Any(s => s.Id == service.Id && AllowsTagOverride(s))
            group (Agent: agent, Service: service) by service.Definition["enable_tag_override"]!.Span;
        foreach (var group in services)
        {
            var (first, service) = group.First();
            report(
                Severity.Info,
                group.Key,
                $"{first.Name} will {(first.Update == HostUpdate.Reload ? "reload" : "restart")} and reset the tags of "
                    + $"the service {service.Name}. Tags that other programs set through the API are lost.",
                "After the change, let these programs set their tags again.",
                group.Select(s => s.Agent.Name).Distinct()
            );
        }
    }

    private static bool AllowsTagOverride(Service service) => service.Definition.Flag("enable_tag_override") == true;
}
