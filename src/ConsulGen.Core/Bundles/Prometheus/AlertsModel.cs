using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What the alerts depend on. The expressions differ between Consul releases.</summary>
/// <remarks>Only the leader's autopilot metrics are right. Other servers report nothing, 0, NaN or an old value,
/// depending on the release.</remarks>
internal sealed class AlertsModel(Topology topology) : ITemplateModel
{
    public const string Job = $"job=\"{PrometheusEmitter.AgentJob}\"";

    private readonly LeaderMetric _leader = LeaderMetric.ForTopology(topology);

    /// <summary>
    /// Placeholders of Prometheus. They are variables, because Liquid would expand their braces in a template.
    /// </summary>
    public AlertLabelsModel Labels { get; } =
        new("{{ $labels.datacenter }}", "{{ $labels.node }}", "{{ $labels.job }}");

    public bool HasServers => topology.Agents.Any(a => a.IsServer);

    /// <summary>An expression with a series only for the leader.</summary>
    public string Leader => _leader.Expression;

    /// <summary>An expression for frequent elections. Null if no datacenter has several voters.</summary>
    public string? LeaderFlaps => topology.Datacenters.Any(d => Voters.QuorumOf(d).Voters > 1) ? _leader.Flaps : null;

    public bool HasAutopilotState =>
        topology.Agents.Where(a => a.IsServer).All(a => a.Version.Has(Feature.AutopilotStateCommand));

    public bool HasRaftMetrics => !RaftMetrics.AreMissing(topology);

    /// <summary>The datacenters that survive the failure of a server.</summary>
    public List<string> TolerantDatacenters =>
        [.. topology.Datacenters.Where(d => Voters.QuorumOf(d).Tolerance > 0).Select(d => d.Name)];

    /// <summary>See <see cref="Feature.ExpiryMetrics"/>.</summary>
    public bool HasCertificates => topology.Agents.Any(HasOwnCertificate);

    /// <summary>
    /// Whether to alert on the certificates of clients. False if servers renew the certificates of some clients, which
    /// they do every three days.
    /// </summary>
    public bool HasClientCertificates =>
        topology.Agents.Any(a => !a.IsServer && HasOwnCertificate(a))
        && !topology.Agents.Any(a => !a.IsServer && !HasOwnCertificate(a) && a.Tls.IsOn);

    public bool HasMeshRoot =>
        topology.Agents.Any(a => a.IsServer && a.Mesh.IsOn && a.Version.Has(Feature.ExpiryMetrics));

    /// <summary>The datacenters that are peered with each other, in ordinal order. Later ones dial.</summary>
    public List<string> Peers => [.. PeeringSide.Find(topology).Select(p => p.Local.Name).Distinct()];

    public List<BackupAgeModel> Backups =>
        [
            .. from datacenter in topology.Datacenters
            let backups = datacenter.Servers.Select(s => s.ActiveBackup).OfType<Backup>().ToList()
            where backups.Count > 0
            select new BackupAgeModel(datacenter.Name, backups.Max(b => b.MaxAgeSeconds)),
        ];

    /// <summary>For each scrape job that certainly has targets, the selector of one of its series.</summary>
    public List<string> JobSeries => JobLabels.ConvertAll(labels => Selector(labels));

    /// <summary>The labels of <see cref="JobSeries"/>.</summary>
    internal List<(string Name, string Value)[]> JobLabels => field ??= [.. SeriesOf(topology, topology.Monitoring!)];

    private static bool HasOwnCertificate(Agent agent) =>
        agent.Version.Has(Feature.ExpiryMetrics) && agent.Tls.HasCertificate(TlsSettings.Rpc);

    /// <summary>The labels of a series that exists as long as Prometheus runs the job.</summary>
    private static IEnumerable<(string Name, string Value)[]> SeriesOf(Topology topology, Monitoring monitoring)
    {
        // All jobs for agents share a label, so use the first target of each.
        var agentJobs = PrometheusEmitter.AgentJobs(topology, monitoring).ToList();
        foreach (var job in agentJobs)
            yield return agentJobs.Count == 1
                ? [("job", PrometheusEmitter.AgentJob)]
                : [("instance", FirstTarget(job)), ("job", PrometheusEmitter.AgentJob)];
        if (agentJobs.Count == 0 && monitoring.ScrapeAgents && topology.Pools.Any())
            yield return [("job", PrometheusEmitter.AgentJob)];
        foreach (var job in ProbeJobs.Create(topology, monitoring).OfType<MapValue>())
            yield return [("job", job.Text("job_name") ?? "")];
        // Expect targets only if the inventory has a service with the job's tag. Other programs may not have registered
        // theirs yet.
        foreach (var job in monitoring.Jobs)
            if (topology.Agents.Any(a => a.Services.Any(s => DefinitionKeys.HasTag(s.Definition, job.Tag))))
                yield return [("job", job.Name)];
    }

    private static string FirstTarget(Value job)
    {
        var groups = ((job as MapValue)?["static_configs"]).ListItems<MapValue>();
        var targets = (groups.FirstOrDefault()?["targets"]).ListItems<ScalarValue>();
        return targets.FirstOrDefault()?.Text ?? "";
    }

    private static string Selector(IEnumerable<(string Name, string Value)> labels) =>
        $"up{{{string.Join(", ", labels.Select(l => $"{l.Name}=\"{Escape(l.Value)}\""))}}}";

    /// <summary>PromQL uses Go's escape sequences. Users choose the names of jobs.</summary>
    private static string Escape(string value) =>
        value
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
}

internal sealed record AlertLabelsModel(string Datacenter, string Node, string Job) : ITemplateModel;

internal sealed record BackupAgeModel(string Datacenter, int MaxSeconds) : ITemplateModel;
