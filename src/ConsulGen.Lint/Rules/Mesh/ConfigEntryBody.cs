using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ConfigEntryBody : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var (agent, entry, refusal) in WrittenEntry.In(topology))
            EntryBody.Check(entry, agent.Version, (place, message, help) =>
                report(
                    place is { Span.Exists: true } ? place.Span : entry.Map.Span.SpanOr(agent),
                    $"{refusal}, because it {message}.",
                    help
                )
            );
    }
}
