using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidPrefixFilter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            CheckNames(agent, report);
        foreach (var agent in topology.Agents)
            if (agent.Config.At("telemetry", "prefix_filter") is ListValue filters)
                foreach (var filter in filters.Items.OfType<ScalarValue>().Where(f => !HasSign(f.Text)))
                    report(
                        agent.SpanOf(filter),
                        $"Consul ignores the filter `{filter.Text.Truncate()}`, because it doesn't begin "
                            + $"with `+` or `-`.",
                        filter.Text.Length == 0
                            ? "Remove it."
                            : $"Write `+{filter.Text.Truncate()}` to keep these metrics, or "
                                + $"`-{filter.Text.Truncate()}` to drop them.",
                        condition: "no-sign"
                    );
    }

    /// <remarks>go-metrics filters the names with dots, before its sink for Prometheus renames them.</remarks>
    private static void CheckNames(Agent agent, Report report)
    {
        if (agent.Metrics.OtherPrefix is not null || agent.Metrics.Filter is not ListValue filters)
            return;
        foreach (var filter in filters.Items.OfType<ScalarValue>())
            if (HasSign(filter.Text) && filter.Text[1..].StartsWith("consul_", StringComparison.Ordinal))
                report(
                    agent.SpanOf(filter),
                    $"The filter `{filter.Text.Truncate()}` matches no metric, because it has the "
                        + $"spelling of Prometheus.",
                    "Use Consul's names with dots, such as `consul.rpc.server.call`.",
                    condition: "spelling"
                );
    }

    private static bool HasSign(string filter) => filter.StartsWith('+') || filter.StartsWith('-');
}
