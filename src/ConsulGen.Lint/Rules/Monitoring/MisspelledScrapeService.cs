using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MisspelledScrapeService : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        foreach (var job in monitoring.Jobs.Where(job => !job.TagNames.IsEmpty))
            CheckTags(job, topology, report);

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
                        $"Did you mean `{spelling.Truncate()}`?",
                        condition: "case"
                    );
                else if (Suggestion.For(name.Text, candidates) is { } close && IsTypo(name.Text, close))
                    report(
                        name.Span,
                        $"The inventory has no service `{name.Text.Truncate()}`, but the scrape job "
                            + $"`{job.Name.Truncate()}` selects it.",
                        $"Did you mean `{close}`? If an app registers this name, declare that in its `registers`.",
                        condition: "service"
                    );
            }
    }

    private static void CheckTags(ScrapeJob job, Topology topology, Report report)
    {
        var catalog = topology.Effects.Catalog;
        // If the inventory shows all instances, lookup-finds-nothing reports the job.
        var isOpen = job.Selector.Services.IsEmpty && !InventoryScope.RestrictsRegistration(topology);
        if (!isOpen && !topology.Datacenters.Any(place => catalog.MayHaveUndeclaredMatch(place.Name, job.Selector)))
            return;
        var instances = topology.Datacenters.SelectMany(datacenter => catalog.ListInstances(datacenter.Name));
        var known = instances.SelectMany(instance => instance.Tags).Distinct().ToList();
        foreach (var tag in job.TagNames.Where(tag => !known.Contains(tag.Text)))
            if (known.Except(job.Selector.Tags.Items).FirstOrDefault(other => IsTagTypo(tag.Text, other)) is { } close)
                report(
                    tag.Span,
                    $"No service of the inventory has the tag `{tag.Text.Truncate()}`, but the scrape job "
                        + $"`{job.Name.Truncate()}` selects it.",
                    $"Did you mean `{close.Truncate()}`? If an app sets this tag, declare that in its `registers`.",
                    condition: "tag"
                );
    }

    /// <summary>Short tags, and those with numbers such as <c>shard1</c>, differ in one character on purpose.</summary>
    private static bool IsTagTypo(string tag, string other) =>
        tag.Equals(other, StringComparison.OrdinalIgnoreCase)
        || (other.Length > 4 && !other.Any(char.IsAsciiDigit) && Suggestion.IsOneEditAway(tag, other));

    /// <summary>The schema check reports a name with the characters of a pattern.</summary>
    private static bool IsTypo(string name, string suggestion) =>
        name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.')
        && Suggestion.IsTypo(name.ToLowerInvariant(), suggestion.ToLowerInvariant());
}
