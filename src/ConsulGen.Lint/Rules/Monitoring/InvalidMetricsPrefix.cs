using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidMetricsPrefix : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Version.Has(Feature.MetricsPrefixChecked)))
            if (
                agent.Metrics is { AreForPrometheus: true, OtherPrefix: { } prefix }
                && (char.IsAsciiDigit(prefix.Text[0]) || !prefix.Text.All(IsAllowed))
            )
                report(
                    agent.SpanOf(prefix),
                    $"The agent doesn't start, because `{prefix.Text.Truncate()}` is not a valid name "
                        + $"for Prometheus metrics.",
                    "Use only letters, digits and `_` in `metrics_prefix`, and begin with a letter."
                );
    }

    private static bool IsAllowed(char character) => char.IsAsciiLetterOrDigit(character) || character is '_' or ':';
}
