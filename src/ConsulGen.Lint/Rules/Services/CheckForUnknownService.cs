using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CheckForUnknownService : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            if (defined.OwnChecks.Any(c => c["service_id"] is not null))
                Check(defined, report);
    }

    private static void Check(AgentDefinitions defined, Report report)
    {
        var checks = defined
            .OwnChecks.Select(c => c["service_id"])
            .OfType<ScalarValue>()
            .Where(s => s is { Kind: ScalarKind.String, Text.Length: > 0 })
            .ToList();
        if (defined.ServiceIds() is not { } known)
            return;
        foreach (var check in checks.Where(c => !known.Contains(c.Text)))
            report(
                check.Span.SpanOr(defined.Agent),
                $"The agent doesn't start, because this check belongs to the unknown service `{check.Text}`.",
                Suggestion.Ask(check.Text, known)
                    ?? "Use the ID of a service of the same agent. To check the host itself, remove `service_id`."
            );
    }
}
