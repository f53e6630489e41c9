using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SettingOutOfRange : AgentKeyRule
{
    /// <summary>This key has no default, so the help doesn't suggest removing it.</summary>
    private const string ListenerPort = "service.proxy.expose.paths[].listener_port";

    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit is { Path: "dns_config.service_ttl", Entry.Value: MapValue times })
            CheckTimes(agent, times, report);
        if (visit.Entry.Value is not ScalarValue value || FindProblem(agent, visit.Path, value) is not { } expected)
            return;
        report(
            agent.SpanOf(value),
            $"`{visit.Name}` is {value.Text.Truncate()}, but must be {expected}. Consul {agent.Version} "
                + $"refuses to start.",
            visit.Path == ListenerPort
                ? $"Set it to {expected}."
                : $"Set it to {expected}, or remove the key to use the default.",
            cause: value.Text,
            condition: "range"
        );
    }

    /// <summary>
    /// Reports values of <c>service_ttl</c> that aren't durations. The type check accepts any text there, because
    /// Consul's table lists them as strings.
    /// </summary>
    private static void CheckTimes(Agent agent, MapValue times, Report report)
    {
        foreach (var entry in times.Entries)
            if (entry.Value is ScalarValue { HasPlaceholders: false } time && GoDuration.Seconds(time.Text) is null)
                report(
                    agent.SpanOf(time),
                    $"The `service_ttl` of `{entry.Key.Truncate()}` isn't a duration. Consul refuses to start.",
                    "Add a number with a unit, such as 10s.",
                    condition: "service-ttl"
                );
    }

    /// <summary>The supported range, or null if the value is in it or is not a number.</summary>
    private static string? FindProblem(Agent agent, string path, ScalarValue value)
    {
        if (AgentKeys.Instance.Find(path) is not { } key)
            return null;
        if (key is { Type: "duration", Range: { } durations })
        {
            var shortest = durations.TrimEnd('.');
            return GoDuration.Seconds(value.Text) < GoDuration.Seconds(shortest) ? shortest + " or more" : null;
        }

        if (value.Kind is not (ScalarKind.Integer or ScalarKind.Float) || ParseNumber(value.Text) is not { } number)
            return null;
        if (path == "cache.entry_fetch_rate")
        {
            var meansUnlimited = number < 0 && agent.Version.Has(Feature.UnlimitedFetchRate);
            return number > 0 || meansUnlimited ? null : "more than 0";
        }

        if (FindRange(agent, key, number)?.Split("..") is not [var least, var most])
            return null;
        return number < ParseNumber(least) || number > ParseNumber(most) ? DescribeRange(least, most) : null;
    }

    /// <summary>The range of the table of keys, unless it depends on the agent or the value.</summary>
    private static string? FindRange(Agent agent, AgentKey key, double number) =>
        key.Path switch
        {
            // 1.9.0 and later reject older protocols on clients too. Earlier releases check only servers.
            "raft_protocol" when agent.Version.Has(Feature.RaftProtocolThreeOnly) => "3..3",
            "raft_protocol" or "raft_logstore.wal.segment_size_mb" when !agent.IsServer => null,
            // 0 means the default (tried with 1.1.0 and 1.8.4).
            "protocol" or "raft_protocol" when number == 0 => null,
            _ => key.Range,
        };

    private static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string DescribeRange(string least, string most) =>
        most switch
        {
            "" => $"at least {least}",
            _ when least == most => least,
            _ => $"a number from {least} to {most}",
        };
}
