using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>An agent's <c>telemetry</c> block.</summary>
public readonly struct MetricsSettings(Agent agent)
{
    private readonly MapValue _telemetry = agent.Config.Map("telemetry");

    /// <summary>
    /// Whether the agent serves metrics to Prometheus, and not status 415. An invalid retention time counts as on,
    /// because another rule reports it.
    /// </summary>
    public bool AreForPrometheus =>
        _telemetry["prometheus_retention_time"] switch
        {
            null => false,
            ScalarValue { Kind: ScalarKind.String } time => (GoDuration.Seconds(time.Text) ?? 1) > 0,
            _ => true,
        };

    /// <summary>The <c>prometheus_retention_time</c>, in seconds. Null if the value can't be parsed.</summary>
    public double? Retention =>
        _telemetry["prometheus_retention_time"] is ScalarValue { Kind: ScalarKind.String } time
            ? GoDuration.Seconds(time.Text)
            : null;

    /// <summary>Whether the names of gauges contain the host's name.</summary>
    public bool HasHostNames =>
        _telemetry["disable_hostname"] is null or ScalarValue { Kind: ScalarKind.Boolean, Text: "false" };

    /// <summary>Whether the agent sends its metrics to StatsD, statsite or DogStatsD.</summary>
    public bool AreSent =>
        DefinitionKeys.IsSet(_telemetry, "statsd_address")
        || DefinitionKeys.IsSet(_telemetry, "statsite_address")
        || DefinitionKeys.IsSet(_telemetry, "dogstatsd_addr");

    /// <summary>The prefix of metric names, if it isn't <c>consul</c>.</summary>
    public ScalarValue? OtherPrefix =>
        _telemetry["metrics_prefix"] is ScalarValue { HasPlaceholders: false, Text: not ("" or "consul") } prefix
            ? prefix
            : null;

    /// <summary>The setting that filters metrics. Null if there is none.</summary>
    public Value? Filter => _telemetry["prefix_filter"] ?? _telemetry["filter_default"];

    /// <summary>Applies the longest matching prefix, or <c>filter_default</c> if none matches.</summary>
    /// <remarks>A prefix with both signs is blocked (UpdateFilterAndLabels of go-metrics).</remarks>
    public bool Allows(string metric)
    {
        var filters = _telemetry["prefix_filter"].ListItems<ScalarValue>().Select(item => item.Text);
        var rules = filters.Where(filter => filter is ['+' or '-', _, ..]);
        var matching = rules.Where(rule => metric.StartsWith(rule[1..], StringComparison.Ordinal));
        if (matching.MaxBy(rule => (rule.Length, Blocks: rule[0] == '-')) is { } deciding)
            return deciding[0] == '+';
        return _telemetry.Flag("filter_default") is not false;
    }
}

/// <summary>The port from which Prometheus reads an agent's metrics.</summary>
internal static class MetricsPort
{
    /// <summary>
    /// The port's name. Null if the agent has no HTTP API. Prefers TLS, so that tokens are encrypted.
    /// </summary>
    public static string? Find(Agent agent)
    {
        if (agent.Ports.Https.IsOpen && (agent.Ports.Http.IsOff || !Listening.IsLocalOnly(agent, "https")))
            return "https";
        if (agent.Ports.Http.IsOpen)
            return "http";
        return null;
    }
}
