using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The catalog ignores case: <c>indexFromServiceNode</c> of agent/consul/state/catalog_schema.go.</summary>
internal sealed class DuplicateServiceId : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var ids = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var defined in topology.Definitions)
        {
            // agent/consul/leader.go, handleAliveMember. Tried with 1.21.4.
            if (defined.Agent.IsServer && defined.Services.FirstOrDefault(IsConsul) is { } own)
                report(
                    FindSpan(own, defined.Agent),
                    "The leader registers each server with the service ID `consul`, and overwrites this service's "
                        + "port and tags.",
                    "Use another name, such as `consul-ui`."
                );
            ids.Clear();
            foreach (var service in defined.Services)
            {
                if (DefinitionKeys.IdOf(service) is not { } id || ids.Add(id.Text))
                    continue;
                Check(defined, report);
                break;
            }
        }
    }

    private static bool IsConsul(MapValue service) => DefinitionKeys.IdOf(service)?.Text == "consul";

    private static void Check(AgentDefinitions defined, Report report)
    {
        var places = new Dictionary<string, (string Id, SourceSpan Span)>(StringComparer.OrdinalIgnoreCase);
        foreach (
            var (id, span) in defined
                .Services.Select(d => (DefinitionKeys.IdOf(d), FindSpan(d, defined.Agent)))
                .Where(s => s.Item1 is not null)
                .OrderBy(s => s.Item2, SourceOrder.Instance)
        )
        {
            if (id is null || places.TryAdd(id.Text, (id.Text, span)))
                continue;
            var (other, first) = places[id.Text];
            if (other != id.Text)
            {
                var place = first == span ? "" : " at " + first.Describe(span);
                report(
                    span,
                    $"The service IDs `{id.Text}` and `{other}`{place} differ only in case. Consul's catalog keeps "
                        + $"only one of them.",
                    "Use another `id` for one of them. Both can have the same `name`."
                );
                continue;
            }

            report(
                span,
                $"Another service{(first == span ? "" : " at " + first.Describe(span))} already has the ID "
                    + $"`{id.Text}`. The agent registers only one of them.",
                "Use another `id` for one of them. Both can have the same `name`."
            );
        }
    }

    private static SourceSpan FindSpan(MapValue service, Agent agent) =>
        DefinitionKeys.IdOf(service) is { Span.Exists: true } id ? id.Span : agent.SpanOfDefinition(service);
}
