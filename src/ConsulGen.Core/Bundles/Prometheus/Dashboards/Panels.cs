using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The panels for a topology, with metrics that its releases have. No panel looks better when something dies: a number
/// becomes 0, and a graph gets a gap. Each series is for one datacenter, so that another can't take its place.
/// </summary>
internal sealed class Panels(Topology topology)
{
    /// <summary>The datacenters that are selected in the dashboard.</summary>
    private const string Selected = "datacenter=~\"$datacenter\"";

    private const string Interval = "[$__rate_interval]";

    private readonly Monitoring _monitoring = topology.Monitoring!;
    private readonly string _leader = LeaderMetric.ForTopology(topology).Expression;

    private string Agents => $"{Matchers.ForAgents(_monitoring)}, {Selected}";

    public IEnumerable<PanelRow> Rows()
    {
        yield return new PanelRow("Quorum", [.. Quorum()]);
        if (!RaftMetrics.AreMissing(topology))
            yield return new PanelRow("Raft", [.. Raft()]);
        // The versions that lack the metrics of Raft also lack those of gossip.
        if (!RaftMetrics.AreMissing(topology))
            yield return new PanelRow("Gossip", [.. Gossip()]);
        yield return new PanelRow("API", [.. Api()]);
        yield return new PanelRow("Services", [.. Services()]);
        yield return new PanelRow("Agents", [.. Processes()]);
    }

    private IEnumerable<Panel> Quorum()
    {
        var noServers = ZeroForEachDatacenter(isServer: true);
        yield return Number(
            "Leader",
            "The current leader. Without a leader, writes and consistent reads fail.",
            $"count by (datacenter, node) ({_leader} and on (datacenter, node) up{{{Agents}}}) "
                + $"or on (datacenter) label_replace({noServers}, \"node\", \"no leader\", \"\", \"\")",
            "{{datacenter}}: {{node}}"
        ) with
        {
            ShowsOnlyNames = true,
        };
        yield return Number(
            "Failure tolerance",
            "How many more servers can fail without an outage, according to autopilot. It is 0 without a leader.",
            OnLeader("consul_autopilot_failure_tolerance")
        );
        yield return Number(
            "Healthy",
            "1 if autopilot reports that all servers are healthy. It is 0 without a leader.",
            OnLeader("consul_autopilot_healthy")
        );
        yield return Number(
            "Servers",
            "Servers that Prometheus can reach. It is red if the inventory has more.",
            $"sum by (datacenter) (up{{{Agents}, role=\"server\"}}) or {noServers}"
        ) with
        {
            Expected =
            [
                .. from datacenter in topology.Datacenters
                where !datacenter.Servers.IsEmpty
                select (datacenter.Name, datacenter.Servers.Sum(server => server.Pool?.Size ?? 1)),
            ],
        };
        if (_monitoring.ScrapedAgents == ScrapedAgents.All)
            yield return Number(
                "Clients",
                "Clients that Prometheus can reach.",
                $"sum by (datacenter) (up{{{Agents}, role=\"client\"}}) or {ZeroForEachDatacenter(isServer: false)}"
            ) with
            {
                Color = "text",
            };

        // `>= 0` removes NaN, which some releases report while they have no value.
        string OnLeader(string metric) =>
            $"min by (datacenter) ({metric}{{{Agents}}} >= 0 and on (datacenter, node) {_leader}) or {noServers}";
    }

    private IEnumerable<Panel> Raft()
    {
        yield return Line(
            "Writes",
            "reqps",
            "Raft transactions that the leader replicates to the other servers.",
            OrZero(Rate("consul_raft_apply"))
        );
        yield return Line(
            "Commit time",
            "ms",
            "The average time to commit a write. If it rises, check the disks.",
            $"{Rate("consul_raft_commitTime_sum")} / {Rate("consul_raft_commitTime_count")}"
        );
        yield return Line(
            "Contact with the leader",
            "ms",
            "99th percentile of the time since the leader contacted its followers. Above 200 ms, check load and "
                + "network; elections start at 1 s.",
            $"max by (datacenter) (consul_raft_leader_lastContact{{{Agents}, quantile=\"0.99\"}} "
                + $"and on (datacenter, node) {_leader})"
        );
        yield return Line(
            "Elections",
            "short",
            "Elections that servers started. If no server restarted, check load and network.",
            OrZero($"sum by (datacenter) ({Increase("consul_raft_state_candidate")})")
        );
    }

    private IEnumerable<Panel> Gossip()
    {
        yield return Line(
            "New failures of members",
            "short",
            "Members that the servers have just seen fail. A member that stays down counts only once.",
            OrZero($"max by (datacenter) ({Increase("consul_serf_member_failed")})")
        );
        yield return Line(
            "Flapping members",
            "short",
            "Members that fail and soon recover. Check for overloaded hosts and packet loss.",
            OrZero($"max by (datacenter) ({Increase("consul_serf_member_flap")})")
        );
        yield return Line(
            "Suspected members",
            "cps",
            "Gossip probes without an answer. A few are normal in large datacenters.",
            OrZero(Rate("consul_memberlist_msg_suspect"))
        );
    }

    private IEnumerable<Panel> Api()
    {
        // Consul 1.9 and later put a request's path into labels, and older versions into the metric's name. An
        // inventory can have both during an upgrade.
        var hasPathLabels = topology.Agents.Any(CountsUsage);
        var hasPathsInNames = topology.Agents.Any(a => !CountsUsage(a));
        var requests = new List<Query>();
        var times = new List<Query>();
        if (hasPathLabels)
        {
            // Consul also reports these metrics without labels, and never changes that series.
            const string HasPath = ", path!=\"\"";
            const string Labels = "datacenter, method, path";
            const string Legend = "{{datacenter}} {{method}} {{path}}";
            requests.Add(new Query(Rate("consul_api_http_count", Labels, HasPath), Legend));
            var slowest = $"consul_api_http{{{Agents}{HasPath}, quantile=\"0.99\"}}";
            times.Add(new Query($"max by ({Labels}) ({slowest})", Legend));
        }

        if (hasPathsInNames)
        {
            // Prometheus rejects a rate over several metric names, because the results would have the same labels. So
            // they are added up first.
            requests.Add(
                new Query(
                    "sum by (datacenter) (rate(sum by (datacenter, instance) ({__name__=~\"consul_http_.+_count\", "
                        + $"{Agents}}})[$__rate_interval:]))",
                    "{{datacenter}}"
                )
            );
            times.Add(
                new Query(
                    $"max by (datacenter) ({{__name__=~\"consul_http_.+\", {Agents}, quantile=\"0.99\"}})",
                    "{{datacenter}}"
                )
            );
        }

        yield return new Panel("HTTP requests", "reqps", "Requests to all agents.", [.. requests]);
        yield return new Panel(
            "HTTP latency",
            "ms",
            "99th percentile. It includes the time that blocking queries wait.",
            [.. times]
        );
        yield return new Panel(
            "RPC requests",
            "reqps",
            "Requests from clients to servers: all, failed, and rejected by limits.rpc_rate.",
            new Query(OrZero(Rate("consul_client_rpc")), "{{datacenter}}"),
            new Query(OrZero(Rate("consul_client_rpc_failed")), "{{datacenter}} failed"),
            new Query(OrZero(Rate("consul_client_rpc_exceeded")), "{{datacenter}} held back")
        );
        yield return Line(
            "DNS queries",
            "reqps",
            "Queries for names in Consul's domain.",
            OrZero(Rate("consul_dns_domain_query_count"))
        );
    }

    private IEnumerable<Panel> Services()
    {
        if (topology.Agents.Any(a => a.IsServer && CountsUsage(a)))
            yield return new Panel(
                "Catalog",
                "short",
                "Registered nodes and services.",
                new Query(UsageQuery("nodes"), "{{datacenter}} nodes"),
                new Query(UsageQuery("services"), "{{datacenter}} services"),
                new Query(UsageQuery("service_instances"), "{{datacenter}} instances")
            );
        // A job's `consul_labels` can lack `datacenter` and `service`. The empty alternative matches a missing label.
        var services = $"{Matchers.ForCluster(_monitoring)}, datacenter=~\"$datacenter|\", "
            + $"job!~\"{Monitoring.AgentJob}|{Monitoring.BackupJob}\"";
        yield return new Panel(
            "Reachable targets",
            "short",
            "Targets that Prometheus or its blackbox exporter can reach, whatever their health checks in Consul say.",
            new Query(
                // For a probed service, `up` only says that the blackbox exporter answers.
                $"sum by (datacenter, job, service) (probe_success{{{services}}} or up{{{services}}})",
                "{{datacenter}} {{service}} ({{job}})"
            )
        );
    }

    private IEnumerable<Panel> Processes()
    {
        const string Legend = "{{datacenter}} {{node}}";
        yield return new Panel(
            "Memory",
            "bytes",
            "The ten agents that use the most memory.",
            new Query($"topk(10, process_resident_memory_bytes{{{Agents}}})", Legend)
        );
        yield return new Panel(
            "Open files",
            "percentunit",
            "The ten agents that are closest to their limit. At the limit, an agent refuses connections.",
            new Query($"topk(10, process_open_fds{{{Agents}}} / process_max_fds{{{Agents}}})", Legend)
        );
        yield return new Panel(
            "CPU",
            "percentunit",
            "CPU cores that the ten busiest agents use.",
            new Query($"topk(10, rate(process_cpu_seconds_total{{{Agents}}}{Interval}))", Legend)
        );
    }

    /// <summary>
    /// A 0 for each datacenter with agents of a role, whether they answer or not. A datacenter without any target is
    /// included even if it isn't selected, because the dashboard then doesn't offer it.
    /// </summary>
    private string ZeroForEachDatacenter(bool isServer)
    {
        var role = isServer ? "role=\"server\"" : "role=\"client\"";
        var withoutTargets =
            from datacenter in topology.Datacenters
            where datacenter.Agents.Any(agent => agent.IsServer == isServer)
            select $" or absent(up{{{Matchers.ForAgents(_monitoring)}, datacenter=\"{datacenter.Name}\", {role}}})";
        return $"0 * max by (datacenter) (up{{{Agents}, {role}}}{string.Concat(withoutTargets)})";
    }

    /// <summary>
    /// Shows 0 for events that haven't happened, whose counter doesn't exist. A datacenter whose servers are all
    /// unreachable gets a gap instead, because nobody counts its events.
    /// </summary>
    private string OrZero(string events) =>
        $"{events} or 0 * max by (datacenter) (up{{{Agents}, role=\"server\"}} == 1)";

    private static bool CountsUsage(Agent agent) => agent.Version.Has(Feature.MetricsOfUsage);

    private static Panel Number(
        string title,
        string description,
        string expression,
        string legend = "{{datacenter}}"
    ) => new(title, "short", description, new Query(expression, legend)) { IsNumber = true };

    private static Panel Line(string title, string unit, string description, string expression) =>
        new(title, unit, description, new Query(expression, "{{datacenter}}"));

    /// <summary>
    /// A query for the increase of a counter. Most of Consul's counters appear with their first event, and expire after
    /// <c>prometheus_retention_time</c>. Prometheus sees no increase when a series appears, so the query counts a new
    /// series with its whole value. It uses only servers, because a client that is cut off sees all others fail.
    /// </summary>
    private string Increase(string counter)
    {
        var series = $"{counter}{{{Agents}, role=\"server\", network!=\"wan\"}}";
        return $"(max_over_time({series}{Interval}) unless {series} offset $__rate_interval) "
            + $"or increase({series}{Interval})";
    }

    /// <summary>
    /// Events per second, with new series as in <see cref="Increase"/>. A series that was only not scraped isn't new,
    /// because its whole value can be the count of months.
    /// </summary>
    /// <param name="matchers">More matchers, each after a comma.</param>
    private string Rate(string counter, string labels = "datacenter", string matchers = "")
    {
        var series = $"{counter}{{{Agents}{matchers}}}";
        var isNew = $"unless {series} offset 1m and on (instance) up{{{Agents}}} offset 1m == 1";
        return $"sum by ({labels}) (({series} {isNew}) / 60 or rate({series}{Interval}))";
    }

    /// <summary>
    /// A query for the number of nodes, services or instances. Up to 1.18, the metric's name repeats its first word.
    /// Each server reports the total, so the query takes the maximum.
    /// </summary>
    private string UsageQuery(string things) =>
        $"max by (datacenter) ({{__name__=~\"consul_(consul_)?state_{things}\", {Agents}}})";
}

/// <summary>A panel of the dashboard.</summary>
/// <param name="Unit">Grafana's name of the unit, such as <c>short</c>, <c>ms</c>, <c>reqps</c> or
/// <c>bytes</c>.</param>
/// <param name="Description">What it shows, and what to do about it.</param>
internal sealed record Panel(string Title, string Unit, string Description, params ImmutableArray<Query> Queries)
{
    /// <summary>Whether it shows the current number instead of a graph.</summary>
    public bool IsNumber { get; init; }

    /// <summary>Whether it shows only the legend of each number, in the number's color.</summary>
    public bool ShowsOnlyNames { get; init; }

    /// <summary>Grafana's name of the color of good values. A number is red if it is 0.</summary>
    public string Color { get; init; } = "green";

    /// <summary>The datacenters whose number is red below another value than 1.</summary>
    public ImmutableArray<(string Datacenter, int Minimum)> Expected { get; init; } = [];
}

/// <param name="Expression">PromQL with Grafana's variables.</param>
/// <param name="Legend">Can contain labels in double braces. <c>__auto</c> is Grafana's default.</param>
internal sealed record Query(string Expression, string Legend);

/// <summary>Panels under one heading.</summary>
internal sealed record PanelRow(string Title, ImmutableArray<Panel> Panels);
