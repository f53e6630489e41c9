using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Bugs of services, checks and the UI.</summary>
internal static class ServiceIssues
{
    private static readonly KnownIssue ReloadWithCentralConfig = new(
        "1.5.0",
        "1.7.9, 1.8.5",
        "`enable_central_service_config` with services that have checks",
        (a, _) => HasCentralConfig(a) && AgentDefinitions.FromAgent(a).Services.Any(HasChecks),
        "After a reload, service checks are critical until they run again.",
        "CHANGELOG 1.7.9 and 1.8.5 (8747)"
    )
    {
        Trigger = IssueTrigger.ReloadOfChecks,
    };

    private static readonly KnownIssue Reload = new(
        "1.5.3",
        "1.7.2",
        "services with checks",
        (a, _) => !HasCentralConfig(a) && AgentDefinitions.FromAgent(a).Services.Any(HasChecks),
        "After a reload, service checks are critical until they run again.",
        "github.com/hashicorp/consul issue 7318 and pull request 7345; run with 1.1.0, 1.6.5 and 1.8.4"
    )
    {
        Trigger = IssueTrigger.ReloadOfChecks,
    };

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.15.0",
            "a socket in `addresses.https`",
            (a, _) =>
                a.Ports.Https.IsOpen
                && a.Config.Map("addresses").Text("https")?.Contains("unix://", StringComparison.Ordinal) is true,
            "The Unix socket for HTTPS serves plain HTTP.",
            "CHANGELOG 1.15.0 (16301); agent/agent.go of 1.14.11 and 1.15.0"
        ),
        new(
            "1.1.0",
            "1.5.0",
            "`discovery_max_stale`",
            (a, _) => GoDuration.Seconds(a.Config.Text("discovery_max_stale")) is > 0,
            "Service lookups fail if a server is behind the leader for longer than `discovery_max_stale`.",
            "CHANGELOG 1.5.0 (4673)",
            workaround: "Remove `discovery_max_stale`."
        ),
        new(
            "1.1.0",
            "1.2.0",
            "`watches`",
            (a, _) => a.Watches.Any(),
            "Each reload starts all watches again, so their handlers run several times.",
            "CHANGELOG 1.2.0 (4179)",
            workaround: "Restart the agent instead of reloading it."
        )
        {
            Trigger = IssueTrigger.Reload,
        },
        new(
            "1.1.0",
            "1.7.0",
            "a watch of the type `event`",
            (a, _) => a.Watches.Any(w => w.Type == "event"),
            "Event watches sometimes run their handler again with old events.",
            "CHANGELOG 1.7.0 (5265); api/watch/watch.go",
            workaround: "Let the handler skip event IDs that it has seen."
        ),
        new(
            "1.1.0",
            "1.6.0",
            "an HTTP check whose `timeout` is longer than `interval`, or the same and above 10s",
            (a, _) => AgentDefinitions.FromAgent(a).Checks.Any(HasLongTimeout),
            "HTTP checks ignore a `timeout` that isn't shorter than `interval`, and time out after at most 10 seconds.",
            "CHANGELOG 1.6.0 (6094); agent/checks/check.go",
            workaround: "Make `timeout` shorter than `interval`."
        ),
        new(
            "1.2.2",
            "1.5.2",
            "a check with `alias_service`, without `alias_node`",
            (a, _) =>
                AgentDefinitions
                    .FromAgent(a)
                    .Checks.Any(c => DefinitionKeys.IsSet(c, "alias_service") && c["alias_node"] is null),
            "After a restart, an alias check can keep an old status and no longer follow its service.",
            "CHANGELOG 1.5.2 (5876)"
        )
        {
            Trigger = IssueTrigger.Restart,
        },
        new(
            "1.2.3",
            "1.5.0",
            "`log_file`",
            (a, _) => a.Config.Text("log_file") is { Length: > 0 },
            "Consul ignores `log_level` for `log_file`, and writes every message to the file.",
            "CHANGELOG 1.5.0 (4778)"
        ),
        new(
            "1.2.3",
            "1.4.3",
            "`log_file`",
            (a, _) => a.Config.Text("log_file") is { Length: > 0 },
            "Consul creates log files that only root can read.",
            "CHANGELOG 1.4.3 (5346); logger/logfile.go"
        ),
        new(
            "1.4.3",
            "1.4.4",
            "two or more services, one of them with checks",
            (a, _) => AgentDefinitions.FromAgent(a).Services is { Length: > 1 } services && services.Any(HasChecks),
            "If you remove a service, the agent also removes the checks of all other services.",
            "CHANGELOG 1.4.4 (5456); agent/agent.go, changed by 5012"
        )
        {
            Trigger = IssueTrigger.ServiceRemoval,
        },
        ReloadWithCentralConfig,
        Reload,
        new(
            "1.4.3",
            "1.17.0",
            "`enable_agent_tls_for_checks`, and HTTPS checks of another name than the agent's, without "
                + "`tls_server_name`",
            (a, _) =>
                a.Config.Flag("enable_agent_tls_for_checks") is true
                && AgentDefinitions.FromAgent(a).Checks.Any(c => VerifiesDefaultName(c) && !CallsOwnName(c, a)),
            "With `enable_agent_tls_for_checks`, health checks expect the agent's `server_name` or node name in the "
                + "service's certificate, and ignore the host in the check's address.",
            "CHANGELOG 1.17.0 (17481); tlsutil/config.go; run with 1.7.3, 1.10.11, 1.12.9 and 1.18.2",
            workaround: "Set `tls_server_name` in the check, which needs Consul 1.10 or later. Or add the agent's "
                + "name to the service's certificate."
        ),
        new(
            "1.5.2",
            "1.7.0",
            "`ui_content_path` other than `/ui/`",
            (a, _) => MovesUi(a),
            "Agents ignore `ui_content_path` in files, and serve the web UI at /ui/.",
            "CHANGELOG 1.7.0 (6601); issue 6346"
        ),
        new(
            "1.5.3",
            "1.7.0",
            "`log_rotate_max_files: -1`",
            (a, _) => a.Config.Text("log_file") is { Length: > 0 } && a.Config.Number("log_rotate_max_files") == -1,
            "Agents crash when they rotate their log.",
            "github.com/hashicorp/consul issue 6892; CHANGELOG 1.7.0",
            workaround: "Set `log_rotate_max_files` to the number of files to keep."
        ),
        new(
            "1.6.7, 1.7.5, 1.8.1",
            "1.6.8, 1.7.7, 1.8.3",
            "`telemetry.prometheus_retention_time`",
            (a, _) => a.Metrics.AreForPrometheus,
            "Agents can crash when a metric is written less often than `prometheus_retention_time`.",
            "CHANGELOG 1.8.3 (8478); go.mod, changed by 8372",
            workaround: "Set `telemetry.prometheus_retention_time: 24h`."
        ),
        new(
            "1.7.0",
            "1.12.0",
            "`enable_syslog`",
            (a, _) => a.Config.Flag("enable_syslog") is true,
            "Consul sends all messages to syslog with the level \"notice\", even errors.",
            "CHANGELOG 1.12.0 (12079); logging/logger.go of 1.7.0 and 1.12.0"
        ),
        new(
            "1.8.0",
            "1.8.1",
            "a watch with only one item in `args`",
            (a, _) => a.Watches.Any(w => w.Args is ListValue { Items.Length: 1 }),
            "Agents don't start if `args` of a watch has only one item. They log \"Watch args must be a list of "
                + "strings\".",
            "github.com/hashicorp/consul issue 8332 and pull request 8290; lib/decode/decode.go",
            workaround: "Add a second item to `args`."
        ),
        new(
            "1.8.0",
            "1.15.13+ent, 1.17.6+ent, 1.18.3+ent, 1.19.1",
            "a check with `alias_node`",
            (a, _) => AgentDefinitions.FromAgent(a).Checks.Any(c => DefinitionKeys.IsSet(c, "alias_node")),
            "Agents crash if the node of an alias check isn't in the catalog.",
            "CHANGELOG 1.19.1 (21339); run with 1.6.5, 1.8.4, 1.18.2 and 1.21"
        ),
        new(
            "1.9.0",
            "1.10.11, 1.11.6, 1.12.1",
            "`ui_config.metrics_proxy.add_headers` with a header named Host",
            (a, _) =>
                a.Config.At("ui_config", "metrics_proxy", "add_headers") is ListValue list
                && list.Items.OfType<MapValue>().Any(h => h.Text("name") == "Host"),
            "The metrics proxy of the UI ignores the `Host` header in `add_headers`.",
            "CHANGELOG 1.12.1 (13071)"
        ),
        new(
            "1.9.0",
            "1.9.2",
            "`ui_config.content_path` or `ui_content_path` other than `/ui/`",
            (a, _) => MovesUi(a),
            "The web UI ignores its content path, and sends browsers back to /ui/.",
            "CHANGELOG 1.9.2 (9569); issue 9522"
        ),
        new(
            "1.9.0",
            "1.10.0",
            "`telemetry.prometheus_retention_time`",
            (a, _) => a.Metrics.AreForPrometheus,
            "Gauges and summaries that should always be there disappear from Prometheus after "
                + "`prometheus_retention_time`.",
            "CHANGELOG 1.10.0 (10161); go.mod of 1.9.8 and 1.10.0",
            workaround: "Raise `telemetry.prometheus_retention_time`."
        ),
        new(
            "1.10.0",
            "1.10.1",
            "checks that verify a certificate, without `tls_server_name` and `enable_agent_tls_for_checks`",
            (a, _) =>
                a.Config.Flag("enable_agent_tls_for_checks") is not true
                && AgentDefinitions.FromAgent(a).Checks.Any(VerifiesDefaultName),
            "Health checks over TLS use the wrong server name, and fail.",
            "CHANGELOG 1.10.1 (10490); issue 10481; tlsutil/config.go",
            workaround: "Set `tls_server_name` in each check that uses TLS."
        ),
        new(
            "1.13.0",
            "1.13.3",
            "a check with `udp`",
            (a, _) => AgentDefinitions.FromAgent(a).Checks.Any(c => DefinitionKeys.IsSet(c, "udp")),
            "Agents reject UDP health checks in configuration files.",
            "CHANGELOG 1.13.3 (14885)"
        ),
    ];

    /// <summary>
    /// Whether Consul ignores the timeout of an HTTP check, and thereby shortens it. Instead of such a timeout, Consul
    /// uses the interval or 10 seconds, whichever is shorter.
    /// </summary>
    private static bool HasLongTimeout(MapValue check)
    {
        if (!DefinitionKeys.IsSet(check, "http"))
            return false;
        var interval = GoDuration.Seconds(check.Text("interval"));
        var timeout = GoDuration.Seconds(check.Text("timeout"));
        return interval > 0 && (timeout > interval || (timeout == interval && timeout > 10));
    }

    /// <summary>Whether a check verifies a certificate, but doesn't say which name it expects there.</summary>
    private static bool VerifiesDefaultName(MapValue check)
    {
        var isHttps = check.Text("http")?.StartsWith("https:", StringComparison.Ordinal);
        var usesTls = (isHttps ?? check.Flag("grpc_use_tls")) is true || DefinitionKeys.IsSet(check, "h2ping");
        return usesTls && check.Flag("tls_skip_verify") is not true && !DefinitionKeys.IsSet(check, "tls_server_name");
    }

    private static bool CallsOwnName(MapValue check, Agent agent) =>
        Uri.TryCreate(check.Text("http"), UriKind.Absolute, out var url)
        && url.Host.Equals(agent.Config.Text("server_name") ?? agent.NodeName, StringComparison.OrdinalIgnoreCase);

    private static bool MovesUi(Agent agent)
    {
        var path = agent.Config.Map("ui_config").Text("content_path") ?? agent.Config.Text("ui_content_path");
        return path?.Trim('/') is not (null or "" or "ui");
    }

    private static bool HasCentralConfig(Agent agent) => agent.Config.Flag("enable_central_service_config") is true;

    private static bool HasChecks(MapValue service) =>
        DefinitionKeys.IsSet(service, "check") || DefinitionKeys.IsSet(service, "checks");
}
