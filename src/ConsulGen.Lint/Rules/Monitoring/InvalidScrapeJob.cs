using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidScrapeJob : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Jobs.IsEmpty: false } monitoring)
            return;
        var taken = PrometheusEmitter.ListOwnJobNames(topology, monitoring).ToHashSet();
        var datacenters = topology.Datacenters.Select(datacenter => datacenter.Name).ToList();
        foreach (var job in monitoring.Jobs)
        {
            if (taken.Contains(job.Name))
                report(
                    job.Span,
                    $"ConsulGen already generates a scrape job with the name `{job.Name}` for this inventory.",
                    "Rename this job.",
                    condition: "name"
                );
            foreach (var name in job.Datacenters.ExceptBy(datacenters, d => d.Text, StringComparer.OrdinalIgnoreCase))
                report(
                    name.Span,
                    $"The job finds nothing in `{name.Text.Truncate()}`, because the inventory has no such datacenter.",
                    Suggestion.Ask(name.Text, datacenters) ?? "Use a key of `datacenters`.",
                    condition: "datacenter"
                );
        }
    }
}
