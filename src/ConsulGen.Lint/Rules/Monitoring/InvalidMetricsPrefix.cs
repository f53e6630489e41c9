using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidMetricsPrefix : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Version.Has(Feature.MetricsPrefixChecked)))
        {
            var metrics = agent.Metrics;
            if (!metrics.AreForPrometheus || metrics.OtherPrefix is not { } prefix || IsMetricName(prefix.Text))
                continue;
            report(
                agent.SpanOf(prefix),
                $"The agent doesn't start, because `{prefix.Text.Truncate()}` is not a valid name "
                    + $"for Prometheus metrics.",
                "Use only letters, digits and `_` in `metrics_prefix`, and begin with a letter."
            );
        }
    }

    private static bool IsMetricName(string name) =>
        !char.IsAsciiDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or ':');
}
