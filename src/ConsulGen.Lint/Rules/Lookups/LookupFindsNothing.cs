using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LookupFindsNothing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var lookup in EmptyLookups.Find(topology))
            if (SuggestFix(lookup, topology) is { } help)
                report(lookup.Span, EmptyLookups.Describe(lookup, topology), help, condition: "lookup");

        var owners = topology.Effects.Lookups.Where(lookup => lookup.Kind is LookupKind.Query or LookupKind.Upstream);
        foreach (var lookup in owners.Where(lookup => HasEmptyFailover(lookup.Answer)).DistinctBy(l => l.Span))
            report(
                lookup.Span,
                $"The failover of {lookup.Describe(topology)} finds nothing, because "
                    + $"{lookup.Answer.Failovers[0].Reason}.",
                "Add an instance there, or change the targets in `failover`.",
                condition: "failover"
            );
    }

    /// <summary>Null if another rule reports the look-up, or if something else can create what it asks for.</summary>
    private static string? SuggestFix(Lookup lookup, Topology topology) =>
        lookup.Answer.Outcome switch
        {
            Outcome.NoMatch when lookup is { Kind: LookupKind.Use, Target.Name: Catalog.ServerService } =>
                "Write the name without `.service.consul`, as `[TAG.]NAME[@DATACENTER]`.",
            Outcome.NoMatch when lookup.Kind == LookupKind.ScrapeJob =>
                "Correct the job's `tags`, its `keep` and `drop` rules, or the values that they read.",
            Outcome.NoMatch =>
                "Correct the lookup, or add an instance that fits. An app declares its own tags in `registers`.",
            Outcome.UndeclaredService when InventoryScope.RestrictsRegistration(topology) =>
                EmptyLookups.SuggestService(lookup, topology),
            Outcome.UndeclaredObject when lookup.Target.Kind == TargetKind.Query && ShowsAllQueries(topology) =>
                Suggestion.Ask(lookup.Target.Name, topology.PreparedQueries.Select(query => query.Name))
                    ?? $"Add it to `prepared_queries` of {lookup.Target.Datacenter}.",
            // unknown-datacenter reports the other kinds.
            Outcome.Unreachable when lookup.Kind is LookupKind.Use or LookupKind.KeyValue =>
                "Correct the name of the datacenter.",
            _ => null,
        };

    private static bool ShowsAllQueries(Topology topology) =>
        InventoryScope.ShowsAllObjects(topology) && topology.Datacenters.All(InventoryScope.ShowsServers);

    private static bool HasEmptyFailover(LookupResult answer) =>
        answer is { IsEmpty: false, Failovers.Count: > 0 } && answer.Failovers.All(f => f.Outcome == Outcome.NoMatch);
}
