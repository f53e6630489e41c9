namespace ConsulGen.Lint;

internal sealed class ScrapeTagWithoutService()
    : LintRule("scrape-tag-without-service", Severity.Info, "No service has the tag of a scrape job")
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        // Other programs register the services then.
        if (topology.Definitions.All(d => d.Services.IsEmpty))
            return;
        var tags = new HashSet<string>(StringComparer.Ordinal);
        // Hosts of a group share the lists.
        var known = new HashSet<ListValue>(ReferenceEqualityComparer.Instance);
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (service["tags"] is ListValue list && known.Add(list))
                    tags.UnionWith(list.Items.OfType<ScalarValue>().Select(t => t.Text));
        foreach (var job in monitoring.Jobs.Where(j => !tags.Contains(j.Tag)))
            report(
                job.Span,
                $"The scrape job {job.Name} finds no targets, because no service has the tag `{job.Tag}`.",
                Suggestion.For(job.Tag, tags) is { } close
                    ? $"Did you mean `{close}`?"
                    : "Add the tag to a service. If services are registered over the API, add "
                        + "`scrape-tag-without-service: \"your reason\"` to `lint.ignore`."
            );
    }
}
