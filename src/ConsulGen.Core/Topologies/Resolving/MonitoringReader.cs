using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's <c>prometheus</c> block.</summary>
internal static class MonitoringReader
{
    /// <summary>The keys of a job that belong to its <c>consul_sd_configs</c>.</summary>
    private static readonly string[] DiscoveryKeys = ["allow_stale", "refresh_interval"];

    private static readonly string[] SelectionKeys = ["services", "tags"];

    /// <summary>The keys of a job that Prometheus doesn't get as they are.</summary>
    private static readonly string[] OwnJobKeys =
    [
        .. DiscoveryKeys,
        "consul_labels",
        "datacenters",
        "labels",
        "meta_labels",
        "metrics_path",
        "scheme",
        "scrape_interval",
        "services",
        "tags",
    ];

    /// <param name="cluster">The inventory's name.</param>
    public static Monitoring? Read(MapValue? prometheus, string cluster, FindingBag findings)
    {
        if (prometheus is null)
            return null;
        foreach (var job in prometheus.Map("jobs").Entries.Where(j => j.Key.Trim().Length == 0))
            findings.Add("invalid-name", job.KeySpan, "This scrape job has no name.", "Use a name as the key.");
        var source = Merge.Prune(prometheus);
        var scrapedAgents = ReadScrapedAgents(source);
        if (prometheus.Flag("dashboard") is true && scrapedAgents == ScrapedAgents.None)
            findings.Add(
                "missing-key",
                prometheus["dashboard"]!.Span,
                "The dashboard shows the metrics of the agents, but Prometheus doesn't scrape them.",
                "Set `prometheus.scrape_agents` to `true` or `servers`."
            );
        return new Monitoring(cluster)
        {
            Source = source,
            ScrapedAgents = scrapedAgents,
            Alerts = prometheus.Flag("alerts") ?? prometheus["alerts"] is MapValue,
            AlertTuning = new(source.Map("alerts")),
            AlertsSpan = prometheus["alerts"]?.Span ?? SourceSpan.None,
            Dashboard = prometheus.Flag("dashboard") ?? false,
            TokenFile = File(prometheus, "token_file", findings),
            TokenFileSpan = prometheus["token_file"]?.Span ?? SourceSpan.None,
            CaFile = File(prometheus, "ca_file", findings),
            CaFileSpan = prometheus["ca_file"]?.Span ?? SourceSpan.None,
            Client = Client(prometheus, findings),
            Blackbox = prometheus.Text("blackbox"),
            ScrapeInterval = source.Map("global").Text("scrape_interval") ?? source.Text("scrape_interval") ?? "15s",
            Alertmanagers = source["alertmanagers"] is ScalarValue only
                ? [only]
                : [.. source["alertmanagers"].ListItems<Value>().Select(PruneItem)],
            RemoteWrite = [.. source["remote_write"].ListItems<MapValue>().Select(item => Merge.Prune(item))],
            Global = Merge.Prune(prometheus.Map("global")).Without("scrape_interval"),
            Addresses = new NetworkListReader(findings).Read("prometheus.address", prometheus["address"]),
            Jobs =
            [
                .. prometheus
                    .Map("jobs")
                    .Entries.Where(e => e.Value is MapValue)
                    .Select(e => ReadJob(e, Merge.Prune((MapValue)e.Value), findings))
                    .OfType<ScrapeJob>(),
            ],
        };
    }

    /// <summary>Adds the file for the token that ConsulGen creates, if Prometheus asks agents with ACLs.</summary>
    public static Monitoring? AddDefaultToken(Monitoring? monitoring, IEnumerable<Agent> agents)
    {
        // Keep a `token_file` that the inventory sets. That includes null, which means no token.
        if (monitoring is null or { TokenFileSpan.Exists: true } or { ScrapesAgents: false, Jobs.IsEmpty: true })
            return monitoring;
        var withAcls = agents.Where(a => a.Acl.IsOn).ToList();
        if (withAcls.Count == 0 || !withAcls.TrueForAll(a => a.Version.Has(Feature.ChosenTokenSecrets)))
            return monitoring;
        var suffix = withAcls.Exists(a => a.Acl.Primary != withAcls[0].Acl.Primary) ? "-" + ScrapeToken.Domain : "";
        return monitoring with { TokenFile = $"{monitoring.SecretsDirectory}/consul{suffix}.token" };
    }

    private static Value PruneItem(Value item) => item is MapValue map ? Merge.Prune(map) : item;

    private static ScrapedAgents ReadScrapedAgents(MapValue prometheus)
    {
        var word = prometheus["scrape_agents"]?.Texts().FirstOrDefault()
            ?? InventorySchema.DefaultOf("prometheus.scrape_agents").GetRawText();
        // The schema check reports other words. They count as `true`, so that they cause no further findings.
        return word switch
        {
            "false" => ScrapedAgents.None,
            "servers" => ScrapedAgents.Servers,
            _ => ScrapedAgents.All,
        };
    }

    private static ScrapeJob? ReadJob(Entry entry, MapValue job, FindingBag findings)
    {
        var selector = ServiceSelector.FromJob(job);
        if (selector.SelectsAll && job["services"] is not ListValue)
        {
            if (!HasInvalidSelection(job))
                findings.Add(
                    "missing-key",
                    entry.KeySpan,
                    $"The scrape job `{entry.Key.Truncate()}` selects no services.",
                    "Add `services: [web]` to select by name, `tags: [metrics]` to select by tag, or `services: []` "
                        + "for all services. A job can have both names and tags."
                );
            return null;
        }

        if (job["datacenters"] is ListValue { Items.IsEmpty: true } none)
            findings.Add(
                "missing-key",
                none.Span,
                $"The scrape job `{entry.Key.Truncate()}` lists no datacenter.",
                "Add one, or remove `datacenters` to search all of them."
            );
        var labels = job["consul_labels"]?.Texts() ?? ListDefaultLabels();
        return new ScrapeJob(entry.Key, selector, entry.KeySpan)
        {
            ServiceNames = [.. job["services"].ListItems<ScalarValue>()],
            TagNames = [.. job["tags"].ListItems<ScalarValue>()],
            Discovery = MapValue.Sorted(job.Entries.Where(setting => DiscoveryKeys.Contains(setting.Key))),
            Datacenters = [.. job["datacenters"].ListItems<ScalarValue>()],
            ConsulLabels = new NameSet(labels),
            Labels = job.Map("labels")
                .Entries.Where(label => label.Value is ScalarValue)
                .ToImmutableSortedDictionary(l => l.Key, l => ((ScalarValue)l.Value).Spelling, StringComparer.Ordinal),
            MetricsPath = job.Text("metrics_path"),
            Scheme = job.Text("scheme"),
            Interval = job.Text("scrape_interval"),
            Settings = job.Without(OwnJobKeys),
            MetaLabels = [.. job["meta_labels"].ListItems<ScalarValue>().Select(l => l.Text)],
        };
    }

    /// <summary>Whether the schema check reports a selection with a misspelled key, or with a wrong value.</summary>
    private static bool HasInvalidSelection(MapValue job) =>
        job.Entries.Any(entry =>
            entry.Key != "labels"
            && (entry.Key is "static_configs" or "targets" || KeySynonyms.Suggest(entry.Key, SelectionKeys) is not null)
            && entry.Value is not ListValue { Items.IsEmpty: true }
        );

    private static IEnumerable<string> ListDefaultLabels() =>
        InventorySchema.DefaultOf("prometheus.jobs.NAME.consul_labels").EnumerateArray().Select(item => $"{item}");

    private static (string Certificate, string Key)? Client(MapValue prometheus, FindingBag findings)
    {
        var certificate = File(prometheus, "cert_file", findings);
        var key = File(prometheus, "key_file", findings);
        if (certificate is not null && key is not null)
            return (certificate, key);
        var half = prometheus["cert_file"] ?? prometheus["key_file"];
        if (half is not (null or ScalarValue { Kind: ScalarKind.Null }))
            findings.Add(
                "missing-key",
                half.Span,
                "`cert_file` and `key_file` work only together.",
                $"Add `{(key is null ? "key_file" : "cert_file")}`."
            );
        return null;
    }

    private static string? File(MapValue prometheus, string key, FindingBag findings)
    {
        if (prometheus[key] is not ScalarValue { Kind: ScalarKind.String } file)
            return null;
        // The path of a token can have a placeholder for the datacenter, for which any name will do here.
        var path = key == "token_file"
            ? file.Text.Replace(ScrapeToken.Domain, "dc1", StringComparison.Ordinal)
            : file.Text;
        if (!NamePatterns.IsAbsolutePath(path))
            findings.Add(
                "invalid-path",
                file.Span,
                $"`{file.Text.Truncate()}` is not a valid value for `{key}`.",
                NamePatterns.PathHelp + " The file is on the Prometheus host."
            );
        return file.Text;
    }
}
