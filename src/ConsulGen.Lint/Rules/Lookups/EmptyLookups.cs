using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds the look-ups that can't have an answer.</summary>
internal static class EmptyLookups
{
    /// <summary>Lists one look-up for each line of the inventory and each reason.</summary>
    public static IEnumerable<Lookup> Find(Topology topology)
    {
        var lookups = topology.Effects.Lookups;
        var routers = topology.AllConfigEntries.Where(e => e.Kind == "service-router").Select(e => e.Name).ToHashSet();
        var subsets = lookups.Where(lookup => lookup.Kind == LookupKind.Subset).Select(lookup => lookup.Target);
        var calledSubsets = topology.Effects.Calls.Select(call => call.Target).Intersect(subsets).ToHashSet();
        foreach (var place in lookups.Where(IsRelevant).GroupBy(l => (l.Span, l.Target with { Datacenter = "" })))
        {
            // All datacenters inherit a query, a key or a job, although only some of them may need it. So if one
            // datacenter gets an answer, the others are reported only where the look-up has a known user.
            var hasAnyAnswer = place.Any(lookup => !lookup.Answer.IsEmpty);
            var empty = place.Where(lookup => lookup.Answer.IsEmpty && (!hasAnyAnswer || HasKnownUser(lookup)));
            foreach (var lookup in empty.DistinctBy(lookup => lookup.Answer.Reason))
                yield return lookup;
        }

        bool HasKnownUser(Lookup lookup) => lookup.Hosts.Count > 0 || calledSubsets.Contains(lookup.Target);

        bool IsRelevant(Lookup lookup) =>
            lookup.Kind switch
            {
                // A proxy without routes, or a Nomad client with a list of servers, works as it should.
                LookupKind.Preset => false,
                // Another rule reports a watch without a token.
                LookupKind.Watch when lookup.Answer.Outcome == Outcome.Denied => false,
                // The finding is at the subset, and not at each of its callers.
                LookupKind.Upstream when calledSubsets.Contains(lookup.Target) => false,
                // A router can have a name without instances, if its routes match all real requests.
                LookupKind.Upstream when routers.Contains(lookup.Target.Name) =>
                    lookup.Answer.Outcome != Outcome.UndeclaredService,
                _ => true,
            };
    }

    /// <summary>The message, such as "`db.service.consul` finds nothing in dc1, because …".</summary>
    public static string Describe(Lookup lookup, Topology topology)
    {
        var place = topology.Datacenters.Length > 1 && lookup.Hosts.Count > 0 ? $" from {lookup.Datacenter}" : "";
        return $"{lookup.Describe(topology).Capitalize()} finds nothing{place}, because {lookup.Answer.Reason}.";
    }

    /// <summary>The help for a service that the inventory lacks.</summary>
    public static string SuggestService(Lookup lookup, Topology topology) =>
        Suggestion.Ask(lookup.Answer.Service, topology.Effects.Catalog.Names)
        ?? "Add the service to `services`. If an app registers it, declare that in the app's `registers`.";
}
