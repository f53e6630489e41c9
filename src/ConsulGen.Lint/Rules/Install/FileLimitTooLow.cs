namespace ConsulGen.Lint;

internal sealed class FileLimitTooLow : LintRule
{
    private const string Key = "LimitNOFILE";

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install.Systemd))
            if (
                RequiredFileLimit.ForAgent(agent) is > 0 and var needed
                && agent.Systemd.Map("Service")[Key] is ScalarValue { Kind: not ScalarKind.Null } set
                && long.TryParse(
                    set.Text.Split(':')[0],
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var allowed
                )
                && allowed < needed
            )
            {
                // systemd reads `SOFT:HARD`.
                var subject = set.Text.Contains(':', StringComparison.Ordinal)
                    ? $"The soft limit (the first number) in `{Key}`"
                    : $"`{Key}`";
                var fix = set.Text.Split(':') is [_, var hard] && IsEnough(hard, needed) ? $":{hard}" : "";
                report(
                    set.Span.SpanOr(agent),
                    $"{subject} is {allowed}, but the agent needs {needed} file descriptors "
                        + $"(`limits.http_max_conns_per_client` plus {RequiredFileLimit.Overhead}). Consul refuses to "
                        + $"start.",
                    $"Set `{Key}: {needed}{fix}`. Or remove the key, and ConsulGen sets a high enough limit."
                );
            }
    }

    private static bool IsEnough(string limit, long needed) =>
        long.TryParse(limit, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number >= needed
            : limit == "infinity";
}
