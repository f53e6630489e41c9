using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class MonitoringRemoved : RiskRule
{
    private const string Help = "Keep the old setting. If you don't need it, accept the risk in `risks`.";

    private const string ScrapeAgents = "prometheus.scrape_agents";

    /// <summary>What ends if a key is removed or turned off.</summary>
    private static readonly Dictionary<string, string> Consequences = new()
    {
        ["agent.telemetry.dogstatsd_addr"] = "Agents will no longer send metrics to DogStatsD.",
        ["agent.telemetry.statsd_address"] = "Agents will no longer send metrics to statsd.",
        ["agent.telemetry.statsite_address"] = "Agents will no longer send metrics to statsite.",
        ["prometheus.alertmanagers"] = "Alerts will reach nobody, because Prometheus will have no Alertmanager.",
        ["prometheus.alerts"] = "Prometheus will no longer alert you if this cluster fails.",
        ["prometheus.blackbox"] = "Prometheus will no longer probe the services.",
        ["prometheus.remote_write"] = "Prometheus will no longer send samples to a remote storage.",
    };

    public override ImmutableArray<string> JudgedKeys => ["prometheus", .. Consequences.Keys];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference.Key == ScrapeAgents || FindDisabledAlert(difference) is not null)
            return true;
        if (difference.Key == "prometheus.alertmanagers" && KeepsAlertmanagers(change))
            return true;
        // Judge only turning such a key on or off. The inventory doesn't show what is behind another address.
        if (Consequences.ContainsKey(difference.Key))
            return !IsOn(difference.Old) || !IsOn(difference.New);
        if (difference.NewOwner is null)
            return true;
        return difference.KeyPath.Names switch
        {
            // An alert that is on again takes nothing away.
            [_, "alerts", "rules", _] => difference.Old is ScalarValue && difference.New is null or ScalarValue,
            [_, "jobs", "labels"] => !Difference
                .CompareFields(difference.Old as MapValue, difference.New as MapValue)
                .Any(label => label.Old is not null),
            [_, "jobs", "relabel_configs"] => OnlyAddsLabels(difference),
            // Another label can rename one of the target's own, or keep equal targets apart.
            [_, "jobs", "consul_labels"] => !AddsLabels(difference, change),
            [_, "jobs", "meta_labels"] when difference.Old is not null => !difference.RemovedTexts.Any(),
            // A new job, or a first Prometheus, has no series to lose.
            [_, "jobs", "metrics_path" or "scheme" or "meta_labels"] => difference.OldOwner is null,
            [_, not "global"] => difference.OldOwner is null,
            _ => false,
        };
    }

    public override void Check(TopologyChange change, Report report)
    {
        var datacenters = change.Datacenters.Select(datacenter => datacenter.Name);
        var ended = change.Differences.Where(d => Consequences.ContainsKey(d.Key) && IsOn(d.Old) && !IsOn(d.New));
        foreach (var difference in ended.DistinctBy(d => d.Key))
            report(Severity.Warning, difference.Span, Consequences[difference.Key], Help, datacenters);
        foreach (var difference in change.Differences)
            if (FindDisabledAlert(difference) is { } alert)
                report(Severity.Warning, difference.Span, $"{alert.Truncate()} no longer fires.", Help, datacenters);
        CheckAgents(change, report);
        CheckLabels(change, report);

        var jobs = ListJobs(change.New);
        var stillScraped = ListServices(jobs.SelectMany(job => job));
        foreach (var job in ListJobs(change.Old).Where(job => !jobs.Contains(job.Key)))
        {
            var services = ListServices(job).ToList();
            var endsWithItsServices = services.Count > 0 && services.TrueForAll(change.RemovesService);
            if (endsWithItsServices)
                continue;
            var lost = services.Except(stillScraped).Where(change.New.Effects.Catalog.Declares).ToList();
            var names = lost.Select(name => $"`{name.Truncate()}`").DefaultIfEmpty("the services that it selects");
            var isReplaced = lost.Count == 0 && services.Count > 0;
            report(
                Severity.Warning,
                job.First().Span,
                isReplaced
                    ? $"Alerts and dashboards that name {job.Key} will get no data. Another job replaces it."
                    : $"Without {job.Key}, Prometheus no longer scrapes {Sentences.List(names)}.",
                Help,
                datacenters,
                users: [job.Key, .. lost.Select(name => new ConsulUser(UserKind.Service, name))]
            );
        }

        static IEnumerable<string> ListServices(IEnumerable<Lookup> lookups) =>
            lookups.SelectMany(lookup => lookup.Answer.Instances).Select(instance => instance.Name).Distinct();
    }

    /// <summary>Whether <c>scrape_agents</c> loses an agent, or the agent stops serving metrics.</summary>
    public static bool EndsScraping(TopologyChange change, AgentChange agent)
    {
        if (agent.New is not { } next)
            return false;
        if (change.Old.Monitoring?.Scrapes(next) is true && change.New.Monitoring?.Scrapes(next) is not true)
            return true;
        return agent.Old is { Metrics.AreForPrometheus: true } && !next.Metrics.AreForPrometheus;
    }

    private static string? FindDisabledAlert(Difference difference) =>
        difference.KeyPath.Names is ["prometheus", "alerts", "rules", var alert]
        && difference.New?.ToString() == "false"
            ? alert
            : null;

    private static void CheckAgents(TopologyChange change, Report report)
    {
        var agents = change.Datacenters.SelectMany(change.Pairs.AgentsIn).Where(a => EndsScraping(change, a)).ToList();
        if (agents.Count == 0)
            return;
        var span = agents[0].SpanOf(["telemetry"]);
        var subject = AgentCount.Describe(agents, "agent");
        if (change.Differences.FirstOrDefault(d => d.Key == ScrapeAgents && IsOn(d.Old)) is { } setting)
        {
            span = setting.Span;
            subject = agents.Exists(agent => agent.New!.IsServer) ? "the agents" : "the clients";
        }

        var message = $"Prometheus will no longer scrape {subject}.";
        if (agents.Exists(RenamesSentMetrics))
            message += " The metrics that they send to statsd, statsite or DogStatsD will have other names.";
        report(Severity.Warning, span, message, Help, agents.Select(agent => agent.Name));
    }

    private static bool RenamesSentMetrics(AgentChange agent) =>
        agent is { Old.Metrics: { AreSent: true } old, New.Metrics: { AreSent: true } next }
        && (old.HasHostNames != next.HasHostNames || old.OtherPrefix?.Text != next.OtherPrefix?.Text);

    private static void CheckLabels(TopologyChange change, Report report)
    {
        foreach (var (old, next) in PairJobs(change))
        {
            var lost = new NameSet(old.ConsulLabels.Items.Except(next.ConsulLabels.Items));
            var user = new ConsulUser(UserKind.ScrapeJob, next.Name);
            if (!lost.IsEmpty)
                report(
                    Severity.Warning,
                    next.Span,
                    $"The series of {user} will lose {lost.Describe("label")}. Your own alerts and dashboards that "
                        + "select by a lost label will get no data.",
                    Help,
                    change.Datacenters.Select(datacenter => datacenter.Name),
                    users: [user]
                );
        }
    }

    private static bool AddsLabels(Difference difference, TopologyChange change) =>
        PairJobs(change).Any(job =>
            difference.Name == $"prometheus.jobs.{job.New.Name}.consul_labels"
            && job.New.ConsulLabels.Items.Except(job.Old.ConsulLabels.Items).Any()
        );

    private static IEnumerable<(ScrapeJob Old, ScrapeJob New)> PairJobs(TopologyChange change) =>
        from old in change.Old.Monitoring?.Jobs ?? []
        join next in change.New.Monitoring?.Jobs ?? [] on old.Name equals next.Name
        select (old, next);

    private static ILookup<ConsulUser, Lookup> ListJobs(Topology topology) =>
        topology.Effects.Lookups.Where(lookup => lookup.Kind == LookupKind.ScrapeJob).ToLookup(job => job.User);

    private static bool IsOn(Value? value) =>
        value is not (null or ScalarValue { Text: "false" or "" } or ListValue { Items.IsEmpty: true });

    /// <summary>Prometheus sends each alert to all Alertmanagers, so another one does no harm.</summary>
    private static bool KeepsAlertmanagers(TopologyChange change)
    {
        var next = change.New.Monitoring?.Alertmanagers ?? [];
        var old = change.Old.Monitoring?.Alertmanagers ?? [];
        return old.All(before => next.Any(after => ValueComparison.AreEqual(before, after)));
    }

    /// <summary>
    /// Whether the change only appends steps that set custom labels. Other relabeling steps can drop targets, or change
    /// their address or their identity.
    /// </summary>
    private static bool OnlyAddsLabels(Difference difference)
    {
        var old = difference.Old.ListItems<MapValue>().ToList();
        var next = difference.New.ListItems<MapValue>().ToList();
        return next.Count > old.Count
            && old.Zip(next).All(step => ValueComparison.AreEqual(step.First, step.Second))
            && next.Skip(old.Count).All(SetsOwnLabel);

        static bool SetsOwnLabel(MapValue step)
        {
            if (step.Text("action") is not (null or "replace"))
                return false;
            if (step.Text("target_label") is not { Length: > 0 } label)
                return false;
            // Prometheus reserves labels with `_`, and `$` begins a variable.
            return label[0] is not ('_' or '$') && label is not ("instance" or "job");
        }
    }
}
