namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Prometheus evaluates each panel while servers of dc2 die. dc1 stays healthy, and so does another cluster with the
/// same names. The servers die after 20 minutes, and the test looks 20 minutes later.
/// </summary>
public class DashboardFailureTests
{
    private const string Inventory = """
        consul: { version: 2.1.0 }
        agent: { client_addr: 0.0.0.0, primary_datacenter: dc1 }
        prometheus: { scrape_agents: true, dashboard: true }
        datacenters:
          dc1:
            servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]" } } }
            clients: { hosts: { a4: { address: 10.1.0.4 } } }
          dc2:
            servers: { hosts: { "b[1:3]": { address: "10.2.0.[1:3]" } } }
            clients: { hosts: { b4: { address: 10.2.0.4 } } }
        """;

    private const string Dc2 = """ and on (datacenter) label_replace(vector(1), "datacenter", "dc2", "", "")""";

    /// <summary>The panels for which more is better. Each must keep a value for dc2.</summary>
    private static readonly string[] Numbers = ["Leader", "Failure tolerance", "Healthy", "Servers", "Clients"];

    /// <summary>The graphs for which less is better.</summary>
    private static readonly string[] Troubles =
    [
        "Commit time",
        "Contact with the leader",
        "Elections",
        "New failures of members",
        "Flapping members",
        "Suspected members",
        "HTTP latency",
    ];

    /// <param name="alive">The agents of dc2 that stay alive. 1 is the leader, and 4 is the client.</param>
    /// <param name="numbers">The values of <see cref="Numbers"/> for dc2.</param>
    /// <param name="targetsVanish">Whether Prometheus loses the dead agents' targets, as if it lacked the job.</param>
    [ConditionalTheory("promtool")]
    [InlineData("1234", "1 1 1 3 1", false)]
    [InlineData("124", "1 0 0 2 1", false)]
    [InlineData("14", "0 0 0 1 1", false)]
    [InlineData("", "0 0 0 0 0", false)]
    [InlineData("", "0 0 0 0 0", true)]
    public void no_panel_looks_better_when_something_dies(string alive, string numbers, bool targetsVanish)
    {
        var expected = Numbers.Zip(numbers.Split(' ')).ToDictionary();
        var dashboard = JsonNode.Parse(Inputs.Built(Inputs.Compile(Inventory, "prod")).Text("grafana/consul.json"))!;
        var panels = dashboard["panels"]!.AsArray().Where(panel => panel!["targets"] is not null).ToList();
        Assert.Subset(panels.Select(panel => $"{panel!["title"]}").ToHashSet(), Numbers.Union(Troubles).ToHashSet());
        var tests = new JsonArray();
        foreach (var panel in panels)
            foreach (var target in panel!["targets"]!.AsArray())
            {
                var title = $"{panel["title"]}";
                var query = $"({target!["expr"]})"
                    .Replace("$datacenter", "dc1|dc2", StringComparison.Ordinal)
                    .Replace("$__rate_interval", "4m", StringComparison.Ordinal);
                var before = $"last_over_time({query}[2m:1m] offset 25m)";

                // A healthy cluster has a value for each datacenter, and the legend says which.
                var legend = $"{target["legendFormat"]}";
                Assert.Contains("{{datacenter}}", legend, StringComparison.Ordinal);
                Expect($"count(count by (datacenter) ({before}))", "2");
                foreach (Match label in Regex.Matches(legend, @"(?<={{)\w+"))
                    Expect($"({query} or {before}) and on ({label.Value}) vector(1)", null);

                if (expected.TryGetValue(title, out var number))
                {
                    Expect($"sum({query}{Dc2})", number);
                    Expect($"count({query})", "2");
                    Expect($"{query} == 0 unless on (datacenter) ({query}{Dc2})", null);
                }
                else if (alive == "")
                {
                    // A graph of a lost datacenter has a gap, or shows that nothing is reachable.
                    Expect(title == "Reachable targets" ? $"{query} > 0{Dc2}" : query + Dc2, null);
                }
                else if (Troubles.Contains(title))
                {
                    Expect($"{query} < {before} * 0.999", null);
                }
            }

        (string Series, string Values)[] series =
        [
            .. ListSeries("prod", "dc1", "1234", targetsVanish),
            .. ListSeries("prod", "dc2", alive, targetsVanish),
            .. ListSeries("staging", "dc2", "1234", targetsVanish),
        ];
        var test = new JsonObject
        {
            ["interval"] = "1m",
            ["input_series"] = new JsonArray([
                .. series.Select(s => new JsonObject { ["series"] = s.Series, ["values"] = s.Values }),
            ]),
            ["promql_expr_test"] = tests,
        };
        using var directory = new ScratchDirectory();
        var path = directory.Write("test.yml", new JsonObject { ["tests"] = new JsonArray(test) }.ToJsonString());

        var ran = Run.Program(Programs.Path("promtool"), ["test", "rules", path]);

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);

        // A null value means that the expression has no result.
        void Expect(string expression, string? value)
        {
            var samples = JsonNode.Parse(value is null ? "[]" : $$"""[{ "labels": "{}", "value": {{value}} }]""");
            tests.Add(new JsonObject { ["expr"] = expression, ["eval_time"] = "40m", ["exp_samples"] = samples });
        }
    }

    /// <summary>As in Consul, the counters of failures and elections don't exist before their first event.</summary>
    private static List<(string, string)> ListSeries(string cluster, string datacenter, string alive, bool vanish)
    {
        var series = new List<(string, string)>();
        var servers = alive.Count(agent => agent != '4');
        foreach (var agent in "1234")
        {
            var isAlive = alive.Contains(agent, StringComparison.Ordinal);
            var place = $"consul_cluster=\"{cluster}\", datacenter=\"{datacenter}\", node=\"n{agent}\", "
                + $"instance=\"{cluster}-{datacenter}-{agent}\"";
            var labels = $"{place}, job=\"consul\", role=\"{(agent == '4' ? "client" : "server")}\"";
            var down = vanish ? "stale" : "0x20";
            var up = "1x20 " + (isAlive ? "1x20" : down);
            series.Add(($"up{{{labels}}}", up));
            series.Add(($"up{{{place}, job=\"node\", service=\"exporter\"}}", up));

            Gauge("process_resident_memory_bytes", 5);
            Gauge("process_open_fds", 5);
            Gauge("process_max_fds", 50);
            Gauge("consul_api_http", 5, ", method=\"GET\", path=\"v1_kv\", quantile=\"0.99\"");
            Gauge("consul_api_http", 0, ", quantile=\"0.99\"");
            Counter("consul_api_http_count", 5, ", method=\"GET\", path=\"v1_kv\"");
            Counter("consul_api_http_count", 0);
            Counter("process_cpu_seconds_total", 5);
            Counter("consul_client_rpc", 5);
            if (agent == '4')
                continue;
            foreach (var things in (string[])["nodes", "services", "service_instances"])
                Gauge("consul_state_" + things, 4);
            // A server that has lost its quorum still reports its last values of autopilot.
            Gauge("consul_server_isLeader", agent == '1' ? 1 : 0, after: agent == '1' && servers > 1 ? 1 : 0);
            Gauge("consul_autopilot_healthy", 1, after: servers == 2 ? 0 : 1);
            Gauge("consul_autopilot_failure_tolerance", 1, after: servers == 2 ? 0 : 1);
            if (agent != '1')
                continue;
            Gauge("consul_raft_leader_lastContact", 20, ", quantile=\"0.99\"");
            Counter("consul_raft_apply", 5);
            Counter("consul_raft_commitTime_sum", 50);
            Counter("consul_raft_commitTime_count", 5);

            void Gauge(string name, int value, string more = "", int? after = null) =>
                series.Add(($"{name}{{{labels}{more}}}", $"{value}x20 {(isAlive ? $"{after ?? value}x20" : "stale")}"));

            void Counter(string name, int step, string more = "") =>
                series.Add(($"{name}{{{labels}{more}}}", isAlive ? $"0+{step}x41" : $"0+{step}x20 stale"));
        }

        return series;
    }
}
