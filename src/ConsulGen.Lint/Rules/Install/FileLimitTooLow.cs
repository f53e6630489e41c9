using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FileLimitTooLow : LintRule
{
    private const string Key = "LimitNOFILE";

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.Systemd))
        {
            if (agent.Systemd.Map("Service")[Key] is not ScalarValue { Kind: not ScalarKind.Null } set)
                continue;
            // systemd reads `SOFT:HARD`.
            var limits = set.Text.Split(':');
            if (!long.TryParse(limits[0], NumberStyles.None, CultureInfo.InvariantCulture, out var allowed))
                continue;
            var needed = RequiredFileLimit.ForAgent(agent);
            if (allowed >= needed)
                continue;
            var subject = limits.Length > 1 ? $"The soft limit (the first number) in `{Key}`" : $"`{Key}`";
            var hardLimitSuffix = limits is [_, var hard] && IsEnough(hard, needed) ? $":{hard}" : "";
            report(
                set.Span.SpanOr(agent),
                $"{subject} is {allowed}, but the agent needs {needed} file descriptors "
                    + $"(`limits.http_max_conns_per_client` plus {RequiredFileLimit.Overhead}). Consul refuses to "
                    + $"start.",
                $"Set `{Key}: {needed}{hardLimitSuffix}`. Or remove the key, and ConsulGen sets a high enough limit.",
                fileHelp: $"Set `{Key}: {needed}{hardLimitSuffix}`."
            );
        }
    }

    private static bool IsEnough(string limit, long needed) =>
        long.TryParse(limit, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number >= needed
            : limit == "infinity";
}
