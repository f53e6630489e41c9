using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class IgnoredAgentKey : DeclaredKeyRule
{
    /// <summary>Keys that have an effect only together with another one (logging/logger.go).</summary>
    private static readonly (string Key, string Required)[] Dependent =
    [
        ("log_rotate_bytes", "log_file"),
        ("log_rotate_duration", "log_file"),
        ("log_rotate_max_files", "log_file"),
        ("syslog_facility", "enable_syslog"),
    ];

    protected override void CheckRest(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.IsManaged))
            foreach (var (key, required) in Dependent)
            {
                if (agent.Config.Find(key) is not { } entry)
                    continue;
                var requiredIsOff = agent.Config[required] is null or ScalarValue { Text: "" or "false" };
                if (requiredIsOff)
                    report(
                        entry.KeySpan.SpanOr(agent),
                        $"`{key}` has no effect without `{required}`.",
                        $"Set `{required}`, or remove `{key}`.",
                        condition: "needs-other-key"
                    );
            }
    }

    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not { } key || !key.IsKnownTo(visit.Version) || key.IsRefusedByCommunity)
            return false;
        if (key.IsInternal)
            report(
                visit.Entry.KeySpan,
                $"The key `{visit.Name}` has no effect, because it is internal and Consul overwrites it.",
                "Remove it.",
                condition: "internal"
            );
        else if (key.WithoutEffectSince is { } since && visit.Version >= since)
            report(
                visit.Entry.KeySpan,
                $"`{visit.Name}` has no effect since Consul {since}.",
                "Remove it.",
                condition: "since-version"
            );
        else
            return true;
        return false;
    }
}
