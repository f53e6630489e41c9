using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/denylist.go compares the beginning of API paths. Tried with 1.21.4.</remarks>
internal sealed class EndpointNotBlocked : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var prefix in agent.Config.At("http_config", "block_endpoints").ListItems<ScalarValue>())
            if (!CanMatchApiPath(prefix.Text))
                report(
                    agent.SpanOf(prefix),
                    $"`{prefix.Text.Truncate()}` blocks nothing, because no path of the API begins with it.",
                    "Write the beginning of a path without `*`, such as `/v1/kv`. To turn off the web UI, set "
                        + "`ui_config.enabled: false`."
                );
    }

    private static bool CanMatchApiPath(string prefix) =>
        prefix is "" or "/" || (prefix.StartsWith("/v", StringComparison.Ordinal) && !prefix.EndsWith('*'));
}
