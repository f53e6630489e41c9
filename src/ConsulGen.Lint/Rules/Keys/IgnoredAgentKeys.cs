namespace ConsulGen.Lint;

/// <summary>The part of <see cref="KeyWithoutEffect"/> about agent keys that need another setting.</summary>
internal static class IgnoredAgentKeys
{
    /// <param name="Keys">Only the first one that is set is reported.</param>
    /// <param name="Reason">The end of a sentence that begins with "KEY has no effect, because".</param>
    private sealed record Dependency(string[] Keys, Func<Agent, bool> IsMissing, string Reason, string Help);

    /// <remarks>Sources: agent/config/builder.go, agent/agent.go, lib/telemetry.go, and Enterprise's docs.</remarks>
    private static readonly ImmutableArray<Dependency> Dependencies =
    [
        new(
            ["log_rotate_bytes", "log_rotate_duration", "log_rotate_max_files"],
            a => a.Config["log_file"] is null,
            "Consul rotates only its own `log_file`, which isn't set",
            "Set `log_file`, or remove the settings for rotation."
        ),
        new(
            ["addresses.https", "tls.https.cert_file"],
            a => a.Config.At("ports", "https") is null && a.Ports["https"] <= 0,
            "HTTPS is off until you set its port",
            "Set `ports.https: 8501`."
        ),
        new(
            ["addresses.grpc"],
            a => a.Config.At("ports", "grpc") is null && a.Ports["grpc"] <= 0,
            "gRPC is off until you set its port",
            "Set `ports.grpc: 8502`."
        ),
        new(
            ["ui_config.enabled", "ui"],
            a => a.Ports["http"] <= 0 && a.Ports["https"] <= 0,
            "the agent has no HTTP or HTTPS port",
            "Remove `ports.http: -1`, or turn on HTTPS with `tls: { https: true }`."
        ),
        new(
            ["ui_config.metrics_proxy.base_url"],
            a => a.Config.At("ui_config", "metrics_provider") is null,
            "the web UI shows metrics only with a `metrics_provider`",
            "Set `ui_config.metrics_provider: prometheus`."
        ),
        new(
            ["ui_config.metrics_provider"],
            a =>
                a.Config.Map("ui_config") is var ui
                && ui.Text("metrics_provider") == "prometheus"
                && ui.At("metrics_proxy", "base_url") is null,
            "the web UI doesn't know the address of Prometheus",
            "Set `ui_config.metrics_proxy.base_url`, such as `http://prometheus.example.com:9090`."
        ),
        new(
            ["telemetry.dogstatsd_tags"],
            a => a.Config.At("telemetry", "dogstatsd_addr") is null,
            "Consul adds these tags only to metrics for DogStatsD",
            "Set `telemetry.dogstatsd_addr`, or remove the tags."
        ),
        new(
            ["telemetry.prefix_filter"],
            a => a.Config.At("telemetry", "filter_default") is null && OnlyAllows(a),
            "it blocks no metric, and Consul reports all other metrics too",
            "To get only these metrics, set `telemetry.filter_default: false`."
        ),
        new(
            ["autopilot.redundancy_zone_tag"],
            a => a.IsServer && Autopilot.ZoneTagOf(a) is not null && a.Config["node_meta"] is null,
            "servers have no `node_meta` with their zone",
            "Add the tag to `node_meta`, with the value `${zone}`."
        ),
        new(
            ["dns_config.max_stale"],
            a => a.Config.Map("dns_config").Flag("allow_stale") is false,
            "`allow_stale: false` sends all DNS queries to the leader",
            "Remove one of the two settings."
        ),
    ];

    public static void Check(Topology topology, LintRule.Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
        {
            foreach (var dependency in Dependencies)
                if (dependency.Keys.FirstOrDefault(k => IsOn(agent, k)) is { } key && dependency.IsMissing(agent))
                    report(
                        agent.PlaceOf(agent.Config.At(key.Split('.'))),
                        $"`{key}` has no effect, because {dependency.Reason}.",
                        dependency.Help
                    );
            CheckBlockedEndpoints(agent, report);
            CheckQueryTime(agent, report);
            CheckLeave(agent, report);
            CheckPrimaryGateways(agent, report);
        }
    }

    /// <remarks>agent/retry_join.go.</remarks>
    private static void CheckPrimaryGateways(Agent agent, LintRule.Report report)
    {
        if (
            agent is { IsServer: true, Mesh.FederatesThroughGateways: false, Acl.IsInPrimary: false }
            && DefinitionKeys.IsSet(agent.Config, "primary_gateways")
        )
            report(
                agent.PlaceOf(agent.Config["primary_gateways"]),
                "`primary_gateways` has no effect without `connect.enable_mesh_gateway_wan_federation`.",
                "Set `federation: mesh_gateways` at the top of the inventory, or remove `primary_gateways`."
            );
    }

    /// <summary>Consul blocks <c>rpc.server.call</c> by default, so a rule that allows it has an effect.</summary>
    private static bool OnlyAllows(Agent agent) =>
        agent.Config.At("telemetry", "prefix_filter") is ListValue rules
        && rules.Items.All(r =>
            r is ScalarValue { Text: ['+', ..] text } && !text.Contains(".rpc.server.call", StringComparison.Ordinal)
        );

    /// <summary>The rule leave-on-terminate-server reports servers that leave.</summary>
    /// <remarks>github.com/hashicorp/consul issue 4356.</remarks>
    private static void CheckLeave(Agent agent, LintRule.Report report)
    {
        const string Key = "leave_on_terminate";
        if (agent.IsServer || agent.Config.Flag(Key) is not false || !agent.Stop.Leaves)
            return;
        if (agent.Stop.Setting == "ExecStop")
            Report("`ExecStop` runs `consul leave`", "Remove `ExecStop` from `systemd.Service`.");
        else if (agent.Config["skip_leave_on_interrupt"] is null)
            Report("the agent is stopped with SIGINT", "Remove it, or set `skip_leave_on_interrupt: true`.");

        void Report(string reason, string help) =>
            report(agent.PlaceOf(agent.Config[Key]), $"`{Key}` has no effect, because {reason}.", help);
    }

    /// <remarks><c>RPCQueryTimeout</c> in agent/consul/rpc.go. Tried with 1.7.3 and 1.21.4.</remarks>
    private static void CheckQueryTime(Agent agent, LintRule.Report report)
    {
        if (agent.IsServer && GoDuration.Seconds(agent.Config.Text("max_query_time")) < agent.DefaultQueryTime)
            report(
                agent.PlaceOf(agent.Config["max_query_time"]),
                "`max_query_time` has no effect on blocking queries without `wait`. They block for "
                    + "`default_query_time`, which is longer.",
                "Set `default_query_time` to the same duration as `max_query_time`, or less."
            );
    }

    /// <remarks>agent/denylist.go compares the beginning of API paths. Tried with 1.21.4.</remarks>
    private static void CheckBlockedEndpoints(Agent agent, LintRule.Report report)
    {
        if (agent.Config.At("http_config", "block_endpoints") is not ListValue prefixes)
            return;
        foreach (var prefix in prefixes.Items.OfType<ScalarValue>())
            if (prefix.Text is not (['/', 'v', .., not '*'] or "/v" or "/" or ""))
                report(
                    agent.PlaceOf(prefix),
                    $"`{TruncatedText.Truncate(prefix.Text)}` blocks nothing, because no path of the API begins "
                        + $"with it.",
                    "Write the beginning of a path without `*`, such as `/v1/kv`. To turn off the web UI, set "
                        + "`ui_config.enabled: false`."
                );
    }

    private static bool IsOn(Agent agent, string key) =>
        agent.Config.At(key.Split('.')) is { Span.Exists: true }
            and not (ScalarValue { Text: "" or "false" or "0" } or ListValue { Items.IsEmpty: true });
}
