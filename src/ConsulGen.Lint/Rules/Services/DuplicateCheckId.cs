using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Without an ID, a check of a service is named after the service (<see cref="ServiceCheck"/>), and other checks use
/// their own name: <c>HealthCheck</c> in agent/structs/check_definition.go, all versions. The catalog ignores case:
/// <c>indexFromHealthCheck</c> in agent/consul/state/catalog_schema.go.
/// </remarks>
internal sealed class DuplicateCheckId : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            // Tried with 1.21.4.
            foreach (var check in defined.OwnChecks)
                if (DefinitionKeys.IdOf(check) is { Text: "serfHealth" } own)
                    report(
                        defined.Agent.SpanOf(own),
                        "Consul's own check of each node has the ID `serfHealth`. The two checks overwrite each other.",
                        "Use another `id`.",
                        condition: "reserved"
                    );
            if (defined.Checks.Length < 2)
                continue;
            var places = new Dictionary<string, SourceSpan>(StringComparer.OrdinalIgnoreCase);
            foreach (var (id, place) in Ids(defined))
            {
                if (places.TryAdd(id, place))
                    continue;
                var first = places[id];
                report(
                    place.SpanOr(defined.Agent),
                    $"Another check{(first == place || !first.Exists ? "" : " at " + first.Describe(place))} already "
                        + $"has the ID `{id}`. The agent runs only one of them.",
                    "Use another `id`. For a service's check, you can remove `id`, and Consul generates one.",
                    condition: "duplicate"
                );
            }
        }
    }

    private static IEnumerable<(string Id, SourceSpan Span)> Ids(AgentDefinitions defined)
    {
        foreach (var service in defined.Services)
            foreach (var check in ServiceCheck.FromService(service))
                yield return (check.Id, check.Span);
        foreach (var check in defined.OwnChecks)
            if (DefinitionKeys.IdOf(check) is { } id)
                yield return (id.Text, id.Span);
    }
}
