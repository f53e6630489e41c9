using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AlertmanagerMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is { Alerts: true } monitoring && monitoring.Source["alertmanagers"] is null)
            report(
                monitoring.AlertsSpan,
                "The alerts would reach nobody, because Prometheus has no Alertmanager.",
                "Add `alertmanagers: [10.0.9.1:9093]` to `prometheus`, with your address. If your own configuration "
                    + "of Prometheus names one, add `alertmanagers: []`."
            );
    }
}
