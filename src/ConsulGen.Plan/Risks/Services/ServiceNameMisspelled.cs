using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class ServiceNameMisspelled : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var renamed =
            from agent in change.New.Agents
            from service in agent.AllServices
            where !change.Old.Effects.Catalog.Find(agent.Datacenter, service.Name).Any()
            let old = change.Pairs.Hosts.Find(agent).Old as Agent
            from name in old?.AllServices.Select(other => other.Name).Distinct() ?? []
            where IsOneLetterAway(name, service.Name) && Count(agent, name) < Count(old, name)
            group (Agent: agent, service.Definition) by (Old: name, New: service.Name);
        foreach (var instances in renamed)
            report(
                Severity.Warning,
                FindSpan(instances.First().Definition),
                $"The new service {instances.Key.New} takes {Quantity.Format(instances.Count(), "instance")} from "
                    + $"{instances.Key.Old}, and their names differ by one letter.",
                $"Check the spelling. Lookups of {instances.Key.Old} won't find what gets the new name.",
                instances.Select(instance => instance.Agent.Name),
                users: [new(UserKind.Service, instances.Key.Old)]
            );
    }

    private static SourceSpan FindSpan(MapValue service) =>
        service["name"] is { Span.Exists: true } name ? name.Span : service.Span;

    private static int Count(Agent agent, string name) => agent.AllServices.Count(service => service.Name == name);

    /// <summary>Another digit is a new version or shard, and no typo. Consul ignores the case of names.</summary>
    private static bool IsOneLetterAway(string old, string next) =>
        old != next
        && Suggestion.IsOneEditAway(old, next)
        && old.Where(char.IsAsciiDigit).SequenceEqual(next.Where(char.IsAsciiDigit));
}
