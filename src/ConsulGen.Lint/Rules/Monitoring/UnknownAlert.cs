using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownAlert : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring?.AlertTuning.Rules is not { IsEmpty: false } rules)
            return;
        if (AlertMetric.ListAlertNames(topology) is not { } known)
            return;
        foreach (var rule in rules.Entries.Where(rule => !known.Contains(rule.Key)))
            report(
                rule.KeySpan,
                $"There is no alert `{rule.Key.Truncate()}`, so these changes have no effect.",
                Suggestion.Ask(rule.Key, known)
                    ?? $"Use a name from the bundle's `prometheus/rules/README.md`. {OwnPrometheusFiles.AlertHelp}"
            );
    }
}
