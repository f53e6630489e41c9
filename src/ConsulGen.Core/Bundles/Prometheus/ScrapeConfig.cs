using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>An item of <c>scrape_configs</c>.</summary>
/// <param name="Name">Unique within the inventory.</param>
/// <param name="Keys">The generated keys that only this job has, except <c>relabel_configs</c>.</param>
internal sealed record ScrapeConfig(string Name, IReadOnlyList<(string Key, Value Value)> Keys)
{
    /// <summary>Prometheus's default.</summary>
    private const string DefaultTimeout = "10s";

    /// <summary>The keys of <c>global</c> that aren't defaults for jobs.</summary>
    private static readonly string[] ServerKeys =
    [
        "evaluation_interval",
        "external_labels",
        "query_log_file",
        "rule_query_offset",
    ];

    /// <summary>The value of the label <c>job</c>, which several jobs can share.</summary>
    public string JobLabel { get; init; } = Name;

    /// <summary>The generated relabel rules.</summary>
    public IReadOnlyList<Value> RelabelRules { get; init; } = [];

    /// <summary>The generated relabel rules that follow the author's.</summary>
    public IReadOnlyList<Value> FinalRules { get; init; } = [];

    /// <summary>The job in the inventory's <c>jobs</c>. Null if ConsulGen adds the job by itself.</summary>
    public ScrapeJob? Source { get; init; }

    /// <summary>The first item of <c>static_configs</c>. Null if the job discovers its targets.</summary>
    public string? FirstTarget
    {
        get
        {
            var group = MapValue.InOrder(Keys)["static_configs"].ListItems<MapValue>().FirstOrDefault();
            return group?["targets"]?.Texts().FirstOrDefault();
        }
    }

    /// <summary>The keys of the inventory's <c>global</c> that a job can have too.</summary>
    public static MapValue FindJobDefaults(Monitoring monitoring) => monitoring.Global.Without(ServerKeys);

    /// <summary>
    /// Writes the job so that it works in any Prometheus. Its name is unique among inventories, and it repeats what
    /// it would otherwise take from <c>global</c>.
    /// </summary>
    public MapValue Write(Monitoring monitoring)
    {
        var interval = Source?.Interval ?? monitoring.ScrapeInterval;
        var defaults = FindJobDefaults(monitoring);
        // Prometheus shortens an inherited timeout to the job's interval, but rejects a longer one in the job.
        var timeout = defaults.Text("scrape_timeout") ?? DefaultTimeout;
        if (GoDuration.Seconds(interval) < (GoDuration.Seconds(timeout) ?? double.MaxValue))
            timeout = interval;
        ImmutableArray<Value> rules =
        [
            .. RelabelRules,
            Relabel.Set("job", JobLabel),
            .. Source?.RelabelRules ?? [],
            .. FinalRules,
            // This rule is the last one, so that no rule of the author removes the label.
            Relabel.Set(Monitoring.ClusterLabel, monitoring.Cluster),
        ];
        List<(string, Value)> generated =
        [
            ("job_name", $"{monitoring.Cluster}/{Name}"),
            ("scrape_interval", interval),
            ("scrape_timeout", timeout),
            .. defaults.Without("scrape_timeout").Entries.Select(entry => (entry.Key, entry.Value)),
            .. Keys,
            ("relabel_configs", new ListValue(rules)),
        ];
        return AddSettings(generated, Source?.Settings.Without("relabel_configs") ?? MapValue.Empty);
    }

    /// <summary>The author's values replace generated ones. Maps are merged.</summary>
    public static MapValue AddSettings(List<(string Key, Value Value)> generated, MapValue settings)
    {
        var merged = new OrderedDictionary<string, Value>(generated.Select(e => KeyValuePair.Create(e.Key, e.Value)));
        foreach (var (key, _, value) in settings.Entries)
            merged[key] = (merged.GetValueOrDefault(key), value) is (MapValue first, MapValue own)
                ? Merge.Maps(MapValue.Sorted(first.Entries), own)
                : value;
        return MapValue.InOrder(merged.Select(entry => (entry.Key, entry.Value)));
    }
}
