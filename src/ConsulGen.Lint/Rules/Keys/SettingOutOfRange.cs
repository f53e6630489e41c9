using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SettingOutOfRange : AgentKeyRule
{
    private const double Unlimited = double.MaxValue;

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
                : $"Set it to {expected}, or remove the key to use the default."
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
                    "Add a number with a unit, such as 10s."
                );
    }

    /// <summary>The supported range, or null if the value is in it or is not a number.</summary>
    private static string? FindProblem(Agent agent, string path, ScalarValue value)
    {
        if (MinimumDuration(path) is { } minimum)
            return GoDuration.Seconds(value.Text) < minimum.Seconds ? minimum.Words + " or more" : null;
        if (value.Kind is not (ScalarKind.Integer or ScalarKind.Float))
            return null;
        if (!double.TryParse(value.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            return null;
        if (path == "cache.entry_fetch_rate")
        {
            var meansUnlimited = number < 0 && agent.Version.Has(Feature.UnlimitedFetchRate);
            return number > 0 || meansUnlimited ? null : "more than 0";
        }

        if (Range(agent, path, number) is not { } range)
            return null;
        return number < range.Least || number > range.Most ? DescribeRange(range.Least, range.Most) : null;
    }

    /// <summary>
    /// The allowed range of a key, or null if it has none. For both protocol keys, 0 means the default (tried with
    /// 1.1.0 and 1.8.4).
    /// </summary>
    private static (double Least, double Most)? Range(Agent agent, string path, double number) =>
        path switch
        {
            "autopilot.max_trailing_logs"
            or "bootstrap_expect"
            or "check.output_max_size"
            or "dns_config.a_record_limit"
            or "dns_config.udp_answer_limit" => (0, Unlimited),
            "cache.entry_fetch_max_burst" or "check_output_max_size" => (1, Unlimited),
            "performance.raft_multiplier" => (1, 10),
            "protocol" when number != 0 => (2, 3),
            "raft_logstore.wal.segment_size_mb" when agent.IsServer => (1, 1024),
            // 1.9.0 and later reject older protocols on clients too. Earlier releases check only servers.
            "raft_protocol" when agent.Version.Has(Feature.RaftProtocolThreeOnly) => (3, 3),
            "raft_protocol" when agent.IsServer && number != 0 => (1, 3),
            ListenerPort or "service.weights.passing" => (1, 65535),
            "service.weights.warning" => (0, 65535),
            _ when AgentKeys.Instance.Find(path)?.Type == "uint" => (0, Unlimited),
            _ => null,
        };

    private static (double Seconds, string Words)? MinimumDuration(string path) =>
        path switch
        {
            // Contrary to the documentation, 0 doesn't disable the timeout (agent/config/builder.go before 2.0.0).
            "http_config.idle_timeout" => (10, "10s"),
            "http_config.read_header_timeout" or "http_config.read_timeout" or "http_config.write_timeout" => (1, "1s"),
            "performance.grpc_keepalive_interval" or "performance.grpc_keepalive_timeout" => (1, "1s"),
            "server_rejoin_age_max" => (6 * 60 * 60, "6h"),
            _ => null,
        };

    private static string DescribeRange(double min, double max) =>
        max switch
        {
            Unlimited => string.Create(CultureInfo.InvariantCulture, $"at least {min}"),
            _ when min == max => string.Create(CultureInfo.InvariantCulture, $"{min}"),
            _ => string.Create(CultureInfo.InvariantCulture, $"a number from {min} to {max}"),
        };
}
