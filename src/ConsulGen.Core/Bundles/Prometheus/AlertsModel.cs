using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What the alerts depend on. The expressions differ between Consul releases.</summary>
/// <remarks>Only the leader's autopilot metrics are right. Other servers report nothing, 0, NaN or an old value,
/// depending on the release.</remarks>
internal sealed class AlertsModel(Topology topology) : ITemplateModel
{
    private readonly Monitoring _monitoring = topology.Monitoring!;
    private readonly LeaderMetric _leader = LeaderMetric.ForTopology(topology);

    /// <summary>
    /// Placeholders of Prometheus. They are variables, because Liquid would expand their braces in a template.
    /// </summary>
    public AlertLabelsModel Labels { get; } =
        new(
            "{{ $labels.datacenter }}",
            "{{ $labels.node }}",
            "{{ $labels.job }}",
            "{{ $labels.instance }}",
            "{{ $labels.service }}"
        );

    /// <summary>The inventory's name.</summary>
    public string Cluster => _monitoring.Cluster;

    /// <summary>The matcher for all series of this inventory.</summary>
    public string InCluster => Matchers.ForCluster(_monitoring);

    /// <summary>The matchers for the series of this inventory's agents.</summary>
    public string Agents => Matchers.ForAgents(_monitoring);

    /// <summary>The <c>job</c> labels of the exporters: those of <c>jobs</c>, and the one for backups.</summary>
    public List<string> ExporterJobs =>
        [.. Jobs.Select(job => job.JobLabel).Except([Monitoring.AgentJob, .. ProbeJobs])];

    /// <summary>The <c>job</c> labels of the probes.</summary>
    public List<string> ProbeJobs =>
        [.. Jobs.Select(job => job.JobLabel).Intersect(ProbeKind.All.Select(kind => kind.Job))];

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
    public bool HasCertificates => topology.Agents.Any(a => IsWatched(a) && HasOwnCertificate(a));

    /// <summary>
    /// Whether to alert on the certificates of clients. False if servers renew the certificates of some clients, which
    /// they do every three days.
    /// </summary>
    public bool HasClientCertificates =>
        topology.Agents.Any(a => !a.IsServer && IsWatched(a) && HasOwnCertificate(a))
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

    /// <summary>The labels of <see cref="JobSeries"/>, except the cluster's.</summary>
    internal List<(string Name, string Value)[]> JobLabels => field ??= [.. ListJobLabels()];

    private List<ScrapeConfig> Jobs => field ??= PrometheusEmitter.ListJobs(topology, _monitoring);

    /// <summary>Without <c>scrape_agents</c>, a team can still have its own job for all agents.</summary>
    private bool IsWatched(Agent agent) => agent.IsServer || _monitoring.ScrapedAgents != ScrapedAgents.Servers;

    private static bool HasOwnCertificate(Agent agent) =>
        agent.Version.Has(Feature.ExpiryMetrics) && agent.Tls.HasCertificate(TlsSettings.Rpc);

    /// <summary>The labels of a series that exists as long as Prometheus runs the job.</summary>
    private IEnumerable<(string Name, string Value)[]> ListJobLabels()
    {
        // All jobs for agents share a label, so use the first target of each. The jobs of pools have none.
        var agentJobs = Jobs.FindAll(job => job.JobLabel == Monitoring.AgentJob);
        var firstTargets = agentJobs.Select(job => job.FirstTarget).OfType<string>().ToList();
        if (firstTargets.Count > 1)
            foreach (var target in firstTargets)
                yield return [("instance", target), ("job", Monitoring.AgentJob)];
        else if (agentJobs.Count > 0)
            yield return [("job", Monitoring.AgentJob)];
        foreach (var job in ProbeJobs)
            yield return [("job", job)];
        var jobsWithTargets = topology.Effects.Lookups.Where(HasTarget).Select(job => job.User.Name).ToHashSet();
        foreach (var job in _monitoring.Jobs.Where(job => jobsWithTargets.Contains(job.Name) && KeepsJobLabel(job)))
            yield return [("job", job.Name)];
    }

    /// <summary>Whether the inventory has a target for a job. Apps may not have registered theirs yet.</summary>
    private static bool HasTarget(Lookup job) =>
        job.Kind == LookupKind.ScrapeJob && job.Answer.Instances.Any(instance => instance.App is null);

    private static bool KeepsJobLabel(ScrapeJob job) => job.RelabelRules.All(r => r.Text("target_label") != "job");

    private string Selector(IEnumerable<(string Name, string Value)> labels) =>
        $"up{{{InCluster}, {string.Join(", ", labels.Select(l => $"{l.Name}=\"{Escape(l.Value)}\""))}}}";

    /// <summary>PromQL uses Go's escape sequences. Users choose the names of jobs, which have one line.</summary>
    private static string Escape(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
}

/// <summary>
/// Label matchers of PromQL. Each selector needs one of them, because another cluster in the same Prometheus can have
/// the same names of datacenters and nodes.
/// </summary>
internal static class Matchers
{
    public static string ForCluster(Monitoring monitoring) => $"{Monitoring.ClusterLabel}=\"{monitoring.Cluster}\"";

    public static string ForAgents(Monitoring monitoring) => $"{ForCluster(monitoring)}, job=\"{Monitoring.AgentJob}\"";
}

internal sealed record AlertLabelsModel(string Datacenter, string Node, string Job, string Instance, string Service)
    : ITemplateModel;

internal sealed record BackupAgeModel(string Datacenter, int MaxSeconds) : ITemplateModel;
