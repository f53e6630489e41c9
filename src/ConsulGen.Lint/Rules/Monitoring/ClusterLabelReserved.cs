using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ClusterLabelReserved : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { } monitoring)
            return;
        var targets = monitoring.Jobs.SelectMany(job => job.RelabelRules).Select(rule => rule["target_label"]);
        var spans = targets.OfType<ScalarValue>().Where(t => t.Text == Monitoring.ClusterLabel).Select(t => t.Span);
        if (monitoring.Global.Map("external_labels").Find(Monitoring.ClusterLabel) is { } external)
            spans = spans.Append(external.KeySpan);
        foreach (var span in spans)
            report(
                span,
                $"This has no effect on the cluster's series and alerts, whose `{Monitoring.ClusterLabel}` is always "
                    + $"`{monitoring.Cluster}`.",
                "Use another name for your label."
            );
    }
}
