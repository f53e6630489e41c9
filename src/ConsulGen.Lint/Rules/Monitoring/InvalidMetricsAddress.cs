using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Tested with 1.8.4 and 1.18.2.</remarks>
internal sealed class InvalidMetricsAddress : AgentRule
{
    private static readonly ImmutableArray<(string Key, string Consequence)> Sinks =
    [
        ("dogstatsd_addr", "The agent doesn't start"),
        ("statsd_address", "The agent sends no metrics"),
        ("statsite_address", "The agent sends no metrics"),
    ];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var (key, consequence) in Sinks)
        {
            var address = agent.Config.At("telemetry", key).AsLiteral();
            if (address is null || IsSocket(key, address.Text))
                continue;
            if (DialAddress.FindProblem(address.Text) is { } found)
                report(
                    agent.SpanOf(address),
                    $"{consequence}, because `{address.Text.Truncate()}` in `{key}` {found.Problem}.",
                    "Write `HOST:PORT`, such as `127.0.0.1:8125` or `[::1]:8125`."
                );
        }
    }

    private static bool IsSocket(string key, string address) =>
        key == "dogstatsd_addr" && address.StartsWith("unix://", StringComparison.Ordinal);
}
