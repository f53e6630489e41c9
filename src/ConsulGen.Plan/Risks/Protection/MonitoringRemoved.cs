using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class MonitoringRemoved : RiskRule
{
    private const string Help = "Keep the old setting. If you don't need it, accept the risk in `risks`.";

    /// <summary>What ends if a key is removed or turned off.</summary>
    private static readonly Dictionary<string, string> Effects = new()
    {
        ["agent.telemetry.dogstatsd_addr"] = "Agents will no longer send metrics to DogStatsD.",
        ["agent.telemetry.statsd_address"] = "Agents will no longer send metrics to statsd.",
        ["agent.telemetry.statsite_address"] = "Agents will no longer send metrics to statsite.",
        ["prometheus.alerts"] = "Prometheus will no longer alert you if this cluster fails.",
        ["prometheus.blackbox"] = "Prometheus will no longer probe the services.",
        ["prometheus.scrape_agents"] = "Prometheus will no longer scrape the agents.",
    };

    public override ImmutableArray<string> JudgedKeys => ["prometheus", .. Effects.Keys];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        // The inventory doesn't show what is behind another address.
        if (Effects.ContainsKey(difference.Key))
            return !IsOn(difference.Old) || !IsOn(difference.New);
        if (difference.NewOwner is null)
            return true;
        return difference.Key.Split('.') switch
        {
            [_, "jobs", "relabel_configs"] => OnlyAddsLabels(difference),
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
        var ended = change.Differences.Where(one => Effects.ContainsKey(one.Key) && IsOn(one.Old) && !IsOn(one.New));
        foreach (var difference in ended.DistinctBy(one => one.Key))
            report(Severity.Warning, difference.Span, Effects[difference.Key], Help, datacenters);

        var jobs = ListJobs(change.New);
        var scraped = jobs.SelectMany(job => job).SelectMany(job => job.Answer.Instances, (_, one) => one.Name);
        foreach (var job in ListJobs(change.Old).Where(job => !jobs.Contains(job.Key)))
        {
            var services = job.SelectMany(one => one.Answer.Instances).Select(one => one.Name).Distinct().ToList();
            var lost = services.Except(scraped).Where(change.New.Effects.Catalog.Declares).ToList();
            var names = lost.Select(name => $"`{name.Truncate()}`").DefaultIfEmpty("the services with its tag");
            if (services.Count == 0 || !services.TrueForAll(change.RemovesService))
                report(
                    Severity.Warning,
                    job.First().Span,
                    lost.Count == 0 && services.Count > 0
                        ? $"Alerts and dashboards that name {job.Key} will get no data. Another job replaces it."
                        : $"Without {job.Key}, Prometheus no longer scrapes {Sentences.List(names)}.",
                    Help,
                    datacenters,
                    users: [job.Key, .. lost.Select(name => new ConsulUser(UserKind.Service, name))]
                );
        }
    }

    private static ILookup<ConsulUser, Lookup> ListJobs(Topology topology) =>
        topology.Effects.Lookups.Where(lookup => lookup.Kind == LookupKind.ScrapeJob).ToLookup(job => job.User);

    private static bool IsOn(Value? value) => value is not (null or ScalarValue { Text: "false" or "" });

    /// <summary>Other steps can drop targets, or change their address or their identity.</summary>
    private static bool OnlyAddsLabels(Difference difference)
    {
        var old = difference.Old.ListItems<MapValue>().ToList();
        var next = difference.New.ListItems<MapValue>().ToList();
        return next.Count > old.Count
            && old.Zip(next).All(step => ValueComparison.AreEqual(step.First, step.Second))
            && next.Skip(old.Count).All(SetsOwnLabel);

        static bool SetsOwnLabel(MapValue step) =>
            step.Text("action") is null or "replace"
            && step.Text("target_label") is [not ('_' or '$'), ..] and not ("instance" or "job");
    }
}
