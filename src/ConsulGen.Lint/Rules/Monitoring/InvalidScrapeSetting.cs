using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Sources: config/config.go and model/relabel/relabel.go of Prometheus.</remarks>
internal sealed class InvalidScrapeSetting() : LintRule(isConfigurable: false)
{
    private const string Rejected = "Prometheus rejects its configuration, because ";

    private static readonly string[] RelabelKeys =
    [
        "alert_relabel_configs",
        "metric_relabel_configs",
        "relabel_configs",
        "write_relabel_configs",
    ];

    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { } monitoring)
            return;
        CheckTimeout(monitoring.Global, monitoring.ScrapeInterval, report);
        foreach (var job in monitoring.Jobs)
            CheckTimeout(job.Settings, job.Interval ?? monitoring.ScrapeInterval, report);

        // All of these have the keys of Prometheus's HTTP client.
        MapValue[] clients =
        [
            .. monitoring.Jobs.Select(job => job.Settings),
            .. monitoring.Alertmanagers.OfType<MapValue>(),
            .. monitoring.RemoteWrite,
        ];
        foreach (var client in clients)
        {
            CheckCredentials(client, report);
            foreach (var rule in RelabelKeys.SelectMany(key => client[key].ListItems<MapValue>()))
                CheckRelabeling(rule, report);
        }
    }

    private static void CheckTimeout(MapValue settings, string interval, Report report)
    {
        if (GoDuration.Seconds(settings.Text("scrape_timeout")) > GoDuration.Seconds(interval))
            report(
                settings["scrape_timeout"]!.Span,
                Rejected + "`scrape_timeout` is longer than the scrape interval.",
                $"Use {interval} or less.",
                condition: "timeout"
            );
    }

    private static void CheckCredentials(MapValue client, Report report)
    {
        string[] methods = ["authorization", "basic_auth", "bearer_token_file", "oauth2", "sigv4"];
        foreach (var method in client.Entries.Where(entry => methods.Contains(entry.Key)).Skip(1))
            report(
                method.KeySpan,
                Rejected + "this block authenticates in several ways.",
                "Keep only one of them.",
                condition: "authentication"
            );

        Entry[] named =
        [
            .. client.Map("params").Entries,
            .. client.Map("headers").Entries,
            .. client.Map("oauth2").Map("endpoint_params").Entries,
            .. client.Map("http_headers").Entries.Where(e => (e.Value as MapValue)?["values"] is not null),
        ];
        var inTexts = client
            .Without(RelabelKeys)
            .Leaves()
            .Where(value => value.Texts().Any(SecretSearch.Contains));
        foreach (var secret in named.Where(e => SecretNames.IsName(e.Key)).Select(e => e.Value).Concat(inTexts))
            report(
                secret.Span,
                "This credential would be in the bundle, where everyone can read it.",
                "Keep it in a file on the Prometheus host, and use a key such as `authorization.credentials_file`.",
                condition: "credential"
            );
    }

    private static void CheckRelabeling(MapValue rule, Report report)
    {
        var action = rule.Text("action") ?? "replace";
        string[] required = action switch
        {
            "hashmod" => ["modulus", "target_label"],
            "dropequal" or "keepequal" or "lowercase" or "replace" or "uppercase" => ["target_label"],
            _ => [],
        };
        foreach (var key in required.Where(key => string.IsNullOrEmpty(rule.Text(key))))
            report(
                rule.Span,
                $"{Rejected}the action `{action}` requires `{key}`.",
                $"Add `{key}`.",
                condition: "missing-key"
            );

        string[] forbidden = action switch
        {
            "labeldrop" or "labelkeep" => ["modulus", "replacement", "separator", "source_labels", "target_label"],
            "dropequal" or "keepequal" => ["modulus", "regex", "replacement", "separator"],
            "lowercase" or "uppercase" => ["replacement"],
            _ => [],
        };
        foreach (var entry in rule.Entries.Where(entry => forbidden.Contains(entry.Key)))
            report(
                entry.KeySpan,
                $"{Rejected}the action `{action}` takes no `{entry.Key}`.",
                "Remove it.",
                condition: "extra-key"
            );

        // Prometheus puts the pattern into a group.
        if (rule["regex"] is ScalarValue regex && !GoRegexSyntax.IsValid($"(?:{regex.Text})"))
            report(
                regex.Span,
                Rejected + "this is not a regular expression of RE2.",
                "Write `.*` for any text. In place of a lookahead, use the action `drop` or `keep`.",
                condition: "regex"
            );
    }
}
