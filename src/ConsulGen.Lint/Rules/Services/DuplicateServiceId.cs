using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The catalog ignores case: <c>indexFromServiceNode</c> of agent/consul/state/catalog_schema.go.</summary>
internal sealed class DuplicateServiceId : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            // agent/consul/leader.go, handleAliveMember. Tried with 1.21.4.
            if (defined.Agent.IsServer && defined.Services.FirstOrDefault(IsConsul) is { } own)
                report(
                    FindSpan(own, defined.Agent),
                    "The leader registers each server with the service ID `consul`, and overwrites this service's "
                        + "port and tags.",
                    "Use another name, such as `consul-ui`.",
                    condition: "reserved"
                );
            if (defined.Services.Length > 1)
                Check(defined, report);
        }
    }

    private static bool IsConsul(MapValue service) => DefinitionKeys.IdOf(service)?.Text == "consul";

    private static void Check(AgentDefinitions defined, Report report)
    {
        const string Help = "Use another `id` for one of them. Both can have the same `name`.";
        var ids = new List<(string Text, SourceSpan Span)>();
        foreach (var service in defined.Services)
            if (DefinitionKeys.IdOf(service) is { } id)
                ids.Add((id.Text, FindSpan(service, defined.Agent)));
        foreach (var equal in ids.GroupBy(id => id.Text, StringComparer.OrdinalIgnoreCase).Where(g => g.Count() > 1))
        {
            var inSourceOrder = equal.OrderBy(id => id.Span, SourceOrder.Instance).ToList();
            var first = inSourceOrder[0];
            foreach (var (id, span) in inSourceOrder.Skip(1))
            {
                var place = first.Span == span ? "" : " at " + first.Span.Describe(span);
                var message = id == first.Text
                    ? $"Another service{place} already has the ID `{id}`. The agent registers only one of them."
                    : $"The service IDs `{id}` and `{first.Text}`{place} differ only in case. Consul's catalog keeps "
                        + "only one of them.";
                report(span, message, Help, condition: "duplicate");
            }
        }
    }

    private static SourceSpan FindSpan(MapValue service, Agent agent) =>
        DefinitionKeys.IdOf(service) is { Span.Exists: true } id ? id.Span : agent.SpanOfDefinition(service);
}
