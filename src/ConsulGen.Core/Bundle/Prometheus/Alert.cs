namespace ConsulGen.Core;

/// <summary>An alert, with series that raise it in a test.</summary>
/// <remarks>Only the leader's autopilot metrics are right. Other servers report nothing, 0, NaN or an old value,
/// depending on the release.</remarks>
internal sealed record Alert(
    string Name,
    string Expression,
    string For,
    string Severity,
    string Summary,
    string Description
)
{
    public required ImmutableArray<(string Series, string Values)> Series { get; init; }

    /// <summary>The alert's labels in its test, except the severity.</summary>
    public required ImmutableArray<(string Name, string Value)> Labels { get; init; }

    public const string Job = $"job=\"{PrometheusEmitter.AgentJob}\"";

    public static ImmutableArray<Alert> ForTopology(Topology topology)
    {
        var alerts = ImmutableArray.CreateBuilder<Alert>();
        if (topology.Datacenters.FirstOrDefault(d => !d.Servers.IsEmpty) is not { } datacenter)
            return [];
        var dc = datacenter.Name;
        var leader = LeaderMetric.ForTopology(topology);
        alerts.Add(AgentDown(dc));
        if (MissingJobAlert.Create(topology) is { } missing)
            alerts.Add(missing);
        alerts.Add(NoLeader(dc, leader));
        if (leader.Flaps is { } flaps && topology.Datacenters.Any(d => Voters.QuorumOf(d).Voters > 1))
            alerts.Add(LeaderFlaps(dc, flaps, leader));
        alerts.Add(Unhealthy(topology, dc, leader));
        var tolerant = topology.Datacenters.Where(d => Voters.QuorumOf(d).Tolerance > 0).Select(d => d.Name).ToList();
        if (tolerant.Count > 0)
            alerts.Add(NoFailureTolerance(tolerant, leader));
        if (ExpiryAlerts.HasCertificates(topology))
            alerts.Add(ExpiryAlerts.Certificate(topology, dc));
        if (ExpiryAlerts.HasRoot(topology))
            alerts.Add(ExpiryAlerts.Root(dc));
        if (BackupAlert.Create(topology) is { } backup)
            alerts.Add(backup);
        // Some releases have no Raft metrics.
        if (RaftMetrics.AreMissing(topology))
            return alerts.ToImmutable();
        alerts.Add(
            Slow(
                dc,
                "ConsulSlowLeaderContact",
                "consul_raft_leader_lastContact",
                200,
                "The leader of {{ $labels.datacenter }} is slow to contact its followers",
                "The 99th percentile is above 200 ms. At 1 s, the followers elect a new leader. Check the load, disks "
                    + "and network of the servers."
            )
        );
        alerts.Add(
            Slow(
                dc,
                "ConsulSlowCommit",
                "consul_raft_commitTime",
                100,
                "Writes in {{ $labels.datacenter }} are slow",
                "The 99th percentile is above 100 ms. Check the disks of the servers first."
            )
        );
        return alerts.ToImmutable();
    }

    /// <summary>The text with the labels of the test.</summary>
    public string ExpandLabels(string text) =>
        Labels.Aggregate(text, (filled, label) =>
            filled.Replace($"{{{{ $labels.{label.Name} }}}}", label.Value, StringComparison.Ordinal)
        );

    private static Alert AgentDown(string dc) =>
        new(
            "ConsulAgentDown",
            $"up{{{Job}}} == 0",
            "2m",
            "warning",
            "Prometheus can't reach the agent {{ $labels.node }}",
            "Check that Consul runs on {{ $labels.node }}. If it is a server, {{ $labels.datacenter }} tolerates one "
                + "failure less."
        )
        {
            Series = [(UpSeries(dc, "n1", "server"), "0x60")],
            Labels =
            [
                ("datacenter", dc),
                ("instance", "n1:8500"),
                ("job", PrometheusEmitter.AgentJob),
                ("node", "n1"),
                ("role", "server"),
            ],
        };

    private static Alert NoLeader(string dc, LeaderMetric leader) =>
        new(
            "ConsulNoLeader",
            $"count by (datacenter) (up{{{Job}, role=\"server\"}}) unless on (datacenter) count by (datacenter) "
                + leader.Expression,
            "1m",
            "critical",
            "{{ $labels.datacenter }} has no leader",
            "Writes and consistent reads fail. Check that a majority of the servers runs, and that they can reach each "
                + "other."
        )
        {
            Series = [(UpSeries(dc, "n1", "server"), "1x60"), (UpSeries(dc, "n2", "server"), "1x60")],
            Labels = [("datacenter", dc)],
        };

    private static Alert LeaderFlaps(string dc, string expression, LeaderMetric leader) =>
        new(
            "ConsulLeaderFlaps",
            expression,
            "1m",
            "warning",
            "{{ $labels.datacenter }} often changes its leader",
            "The leader changed more than twice in 15 minutes. Writes pause for some seconds each time. Unless you are "
                + "restarting servers, check their load, disks and network."
        )
        {
            Series = leader.Flapping(dc),
            Labels = [("datacenter", dc)],
        };

    /// <summary>A server with a full disk is alive in gossip and has a vote. Only autopilot reports it.</summary>
    private static string UnhealthyHelp(Topology topology) =>
        topology.Agents.Where(a => a.IsServer).All(a => a.Version.Has(Feature.AutopilotStateCommand))
            ? "To find it, run `consul operator autopilot state`."
            : "To find it, run `curl http://127.0.0.1:8500/v1/operator/autopilot/health` on a server.";

    private static Alert Unhealthy(Topology topology, string dc, LeaderMetric leader) =>
        new(
            "ConsulUnhealthy",
            $"min by (datacenter) (consul_autopilot_healthy{{{Job}}} "
                + $"and on (datacenter, node) {leader.Expression}) == 0",
            "2m",
            "warning",
            "A server in {{ $labels.datacenter }} is unhealthy",
            UnhealthyHelp(topology)
        )
        {
            Series = Once([
                ($"consul_autopilot_healthy{{datacenter=\"{dc}\", {Job}, node=\"n1\"}}", "0x60"),
                leader.LeaderSeries(dc, "n1"),
            ]),
            Labels = [("datacenter", dc)],
        };

    private static Alert NoFailureTolerance(List<string> datacenters, LeaderMetric leader) =>
        new(
            "ConsulNoFailureTolerance",
            $"min by (datacenter) (consul_autopilot_failure_tolerance{{{Job}, "
                + $"datacenter=~\"{string.Join('|', datacenters)}\"}} and on (datacenter, node) {leader.Expression}) "
                + "== 0",
            "5m",
            "critical",
            "{{ $labels.datacenter }} stops if one more server fails",
            "Repair or replace the failed server before you restart another one."
        )
        {
            Series =
            [
                ($"consul_autopilot_failure_tolerance{{datacenter=\"{datacenters[0]}\", {Job}, node=\"n1\"}}", "0x60"),
                leader.LeaderSeries(datacenters[0], "n1"),
            ],
            Labels = [("datacenter", datacenters[0])],
        };

    /// <summary>Removes duplicate series.</summary>
    private static ImmutableArray<(string Series, string Values)> Once(
        ImmutableArray<(string Series, string Values)> series
    ) => [.. series.DistinctBy(s => s.Series)];

    private static Alert Slow(
        string dc,
        string name,
        string metric,
        int milliseconds,
        string summary,
        string description
    ) =>
        new(
            name,
            string.Create(
                CultureInfo.InvariantCulture,
                $"max by (datacenter) ({metric}{{{Job}, quantile=\"0.99\"}}) > {milliseconds}"
            ),
            "5m",
            "warning",
            summary,
            description
        )
        {
            Series =
            [
                (
                    $"{metric}{{datacenter=\"{dc}\", {Job}, node=\"n1\", quantile=\"0.99\"}}",
                    string.Create(CultureInfo.InvariantCulture, $"{milliseconds * 2}x60")
                ),
            ],
            Labels = [("datacenter", dc)],
        };

    private static string UpSeries(string dc, string node, string role) =>
        $"up{{datacenter=\"{dc}\", instance=\"{node}:8500\", {Job}, node=\"{node}\", role=\"{role}\"}}";
}

/// <summary>Alerts if backups stop. The backup script reports them through the node exporter.</summary>
internal static class BackupAlert
{
    private const string Metric = "consul_backup_last_success_timestamp_seconds";

    /// <summary>Null without backups.</summary>
    public static Alert? Create(Topology topology)
    {
        // After a backup, another server can become the leader, so two intervals without a backup are normal.
        ImmutableArray<(string Datacenter, int Limit)> saved =
        [
            .. from datacenter in topology.Datacenters
            let backups = datacenter.Servers.Select(s => s.ActiveBackup).OfType<Core.Backup>().ToList()
            where backups.Count > 0
            select (datacenter.Name, backups.Max(b => b.EveryMinutes) * 60 * 3),
        ];
        if (saved is not [var (first, limit), .. var others])
            return null;
        return new Alert(
            "ConsulBackupLate",
            string.Join("\nor ", saved.Select(s => OverdueExpression(s.Datacenter, s.Limit))),
            "5m",
            "warning",
            "The last backup of {{ $labels.datacenter }} is too old",
            "It is more than three intervals old, or the servers report none. Check the journal of the backup unit on "
                + "the leader, and that the node exporter of the servers collects text files."
        )
        {
            Series =
            [
                (
                    $"{Metric}{{datacenter=\"{first}\", node=\"n1\"}}",
                    string.Create(CultureInfo.InvariantCulture, $"-{limit}x60")
                ),
                .. others.Select(o => ($"{Metric}{{datacenter=\"{o.Datacenter}\", node=\"n1\"}}", "0+15x60")),
            ],
            Labels = [("datacenter", first)],
        };
    }

    private static string OverdueExpression(string datacenter, int limit)
    {
        var series = $"{Metric}{{datacenter=\"{datacenter}\"}}";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"time() - max by (datacenter) ({series}) > {limit} or absent({series})"
        );
    }
}

/// <summary>Alerts for certificates that expire soon. See <see cref="Feature.ExpiryMetrics"/>.</summary>
internal static class ExpiryAlerts
{
    private const int Day = 24 * 60 * 60;

    public static bool HasCertificates(Topology topology) => topology.Agents.Any(HasOwnCertificate);

    public static bool HasRoot(Topology topology) =>
        topology.Agents.Any(a => a.IsServer && a.Mesh.IsOn && a.Version.Has(Feature.ExpiryMetrics));

    /// <summary>
    /// Skips clients whose certificates servers renew every three days. An agent without a certificate reports 0
    /// (agent/setup.go of 1.11.0). After the expiry, the value becomes negative.
    /// </summary>
    public static Alert Certificate(Topology topology, string dc)
    {
        var role =
            topology.Agents.Any(a => !a.IsServer && HasOwnCertificate(a))
            && !topology.Agents.Any(a => GetsCertificateFromServers(a))
                ? ""
                : ", role=\"server\"";
        return new(
            "ConsulCertificateExpires",
            string.Create(
                CultureInfo.InvariantCulture,
                $"(consul_agent_tls_cert_expiry{{{Alert.Job}{role}}} != 0) < {7 * Day}"
            ),
            "5m",
            "warning",
            "The certificate of {{ $labels.node }} expires within a week",
            "Renew it with `consulgen secrets`, deploy it, and reload the agent. Other agents reject an expired "
                + "certificate. Consul updates this metric once an hour."
        )
        {
            Series =
            [
                (
                    $"consul_agent_tls_cert_expiry{{datacenter=\"{dc}\", {Alert.Job}, node=\"n1\", role=\"server\"}}",
                    "3600x60"
                ),
            ],
            Labels = [("datacenter", dc), ("job", PrometheusEmitter.AgentJob), ("node", "n1"), ("role", "server")],
        };
    }

    /// <summary>
    /// A client reports 0, and a server that isn't the leader reports NaN. Consul 2.0 updates the value once an hour,
    /// and drops it after <c>prometheus_retention_time</c>.
    /// </summary>
    public static Alert Root(string dc) =>
        new(
            "ConsulMeshRootExpires",
            string.Create(
                CultureInfo.InvariantCulture,
                $"min by (datacenter) (last_over_time(consul_mesh_active_root_ca_expiry{{{Alert.Job}, "
                    + $"role=\"server\"}}[2h]) != 0) < {30 * Day}"
            ),
            "5m",
            "warning",
            "The root certificate of the service mesh in {{ $labels.datacenter }} expires within a month",
            "Rotate it with `consul connect ca set-config`. Proxies trust the old root for twice `leaf_cert_ttl`."
        )
        {
            Series =
            [
                (
                    $"consul_mesh_active_root_ca_expiry{{datacenter=\"{dc}\", {Alert.Job}, node=\"n1\", "
                        + "role=\"server\"}",
                    "3600x60"
                ),
            ],
            Labels = [("datacenter", dc)],
        };

    private static bool HasOwnCertificate(Agent agent) =>
        agent.Version.Has(Feature.ExpiryMetrics) && agent.Tls.HasCertificate(TlsSettings.Rpc);

    private static bool GetsCertificateFromServers(Agent agent) =>
        !agent.IsServer && !HasOwnCertificate(agent) && agent.Tls.IsOn;
}

/// <summary>
/// Alerts for scrape jobs without targets. If Prometheus can't load a job, for example because its CA file is missing,
/// it starts without the job and only logs an error. Other alerts can't fire without targets.
/// </summary>
internal static class MissingJobAlert
{
    /// <summary>Null if no job certainly has targets.</summary>
    public static Alert? Create(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            return null;
        var series = SeriesOf(topology, monitoring).ToList();
        if (series is not [var first, ..])
            return null;
        return new Alert(
            "ConsulScrapeJobMissing",
            string.Join("\nor ", series.Select(s => $"absent({Selector(s)})")),
            "5m",
            "warning",
            "Prometheus has no targets for the job {{ $labels.job }}",
            "No other alert about them can fire. Check the log of Prometheus for errors of this job, for example a "
                + "missing CA or token file."
        )
        {
            Series = [.. series.Skip(1).Select(s => (Selector(s), "1x60"))],
            Labels = [.. first],
        };
    }

    /// <summary>The labels of a series that exists as long as Prometheus runs the job.</summary>
    private static IEnumerable<(string Name, string Value)[]> SeriesOf(Topology topology, Monitoring monitoring)
    {
        // All jobs for agents share a label, so use the first target of each.
        var agentJobs = PrometheusEmitter.AgentJobs(topology, monitoring).ToList();
        foreach (var job in agentJobs)
            yield return agentJobs.Count == 1
                ? [("job", PrometheusEmitter.AgentJob)]
                : [("instance", FirstTarget(job)), ("job", PrometheusEmitter.AgentJob)];
        foreach (var job in ProbeJobs.Create(topology, monitoring).OfType<MapValue>())
            yield return [("job", job.Text("job_name") ?? "")];
        // Other programs can register the services of these jobs, so there may be none yet.
        foreach (var job in monitoring.Jobs)
            if (topology.Agents.Any(a => a.Services.Any(s => PrometheusEmitter.HasTag(s.Definition, job.Tag))))
                yield return [("job", job.Name)];
    }

    private static string FirstTarget(Value job) =>
        ((job as MapValue)?["static_configs"] as ListValue)?.Items[0] is MapValue group
        && group["targets"] is ListValue { Items: [ScalarValue target, ..] }
            ? target.Text
            : "";

    private static string Selector(IEnumerable<(string Name, string Value)> labels) =>
        $"up{{{string.Join(", ", labels.Select(l => $"{l.Name}=\"{Escape(l.Value)}\""))}}}";

    /// <summary>PromQL uses Go's escape sequences. Users choose the names of jobs.</summary>
    private static string Escape(string value) =>
        value
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
}
