using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Finds filters that contradict their job, whatever programs register. <see cref="LookupFindsNothing"/> judges the
/// instances that the inventory declares.
/// </summary>
internal sealed class JobWithoutTargets : LintRule
{
    private const string Service = TargetLabels.Prefix + "service";

    public override void Check(Topology topology, Report report)
    {
        foreach (var job in topology.Monitoring?.Jobs ?? [])
            foreach (var rule in job.RelabelRules.TakeWhile(r => r.Text("target_label") != Service).Where(KeepsByName))
                CheckFilter(job, rule, topology.Effects.Catalog, report);
    }

    private static bool KeepsByName(MapValue rule) =>
        rule.Text("action") == "keep" && rule["source_labels"]?.Texts().ToList() is [Service];

    private static void CheckFilter(ScrapeJob job, MapValue rule, Catalog catalog, Report report)
    {
        var relabeler = new Relabeler(job);
        var span = rule["regex"]?.Span ?? rule.Span;
        var selected = job.Selector.Services.Items;
        if (!job.Selector.Services.IsEmpty && !selected.Any(catalog.Declares) && selected.All(Drops))
            report(
                span,
                $"The job `{job.Name.Truncate()}` has no targets, because this rule keeps none of its `services`.",
                "Correct `regex`, which must match a whole name, or remove the rule.",
                condition: "keeps-none"
            );
        else if (job.Selector.Services.IsEmpty && IsForSidecars())
            report(
                span,
                $"This rule keeps sidecars, but the job `{job.Name.Truncate()}` has already dropped them, because "
                    + $"it has no `services`.",
                "List the sidecars in `services`, such as `[web-sidecar-proxy]`, and set `__address__` to the port "
                    + "of their metrics.",
                condition: "sidecars"
            );

        bool Drops(string service) => relabeler.Matches(rule, service) is false;

        bool IsForSidecars()
        {
            const string Suffix = "-sidecar-proxy";
            var others = catalog.Names.Where(name => !name.EndsWith(Suffix, StringComparison.Ordinal)).Append("web");
            var hasAlternatives = rule.Text("regex")?.Contains('|', StringComparison.Ordinal) is true;
            return !hasAlternatives && others.All(Drops) && !others.All(name => Drops(name + Suffix));
        }
    }
}
