using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MisspelledScrapeService : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        var known = topology.Effects.Catalog.Names.ToList();
        foreach (var job in monitoring.Jobs)
            foreach (var name in job.ServiceNames.Where(name => !known.Contains(name.Text, job.Selector.NameComparer)))
            {
                // A job that also selects the similar name means two services.
                var candidates = known.Where(other => !job.Selector.Names(other));
                if (known.Find(other => other.Equals(name.Text, StringComparison.OrdinalIgnoreCase)) is { } spelling)
                    report(
                        name.Span,
                        $"Prometheus finds no service `{name.Text.Truncate()}`, because names are case-sensitive in a "
                            + $"job with `tags`.",
                        $"Did you mean `{spelling.Truncate()}`?"
                    );
                else if (Suggestion.For(name.Text, candidates) is { } close && IsTypo(name.Text, close))
                    report(
                        name.Span,
                        $"The inventory has no service `{name.Text.Truncate()}`, but the scrape job "
                            + $"`{job.Name.Truncate()}` selects it.",
                        $"Did you mean `{close}`? If an app registers this name, declare that in its `registers`."
                    );
            }
    }

    /// <summary>The schema check reports a name with the characters of a pattern.</summary>
    private static bool IsTypo(string name, string suggestion) =>
        name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.')
        && Suggestion.IsTypo(name.ToLowerInvariant(), suggestion.ToLowerInvariant());
}
