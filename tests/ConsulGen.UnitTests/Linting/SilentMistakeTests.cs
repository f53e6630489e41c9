namespace ConsulGen.Tests.Linting;

/// <summary>Mistakes that Prometheus and systemd accept without a word, and their harmless neighbors.</summary>
public sealed class SilentMistakeTests
{
    private const string Probe =
        "target_label: __param_target }, { target_label: __address__, replacement: '127.0.0.1:9115' }]";

    private const string KeepName = "relabel_configs: [{ source_labels: [__meta_consul_service], action: keep, regex: ";

    [Theory]
    [InlineData("tags: [a], relabel_configs: [{ target_label: a, replacement: '${b}' }]", "unknown-regex-group")]
    [InlineData("tags: [a], metric_relabel_configs: [{ target_label: a, replacement: $1_b }]", "unknown-regex-group")]
    [InlineData("tags: [a], relabel_configs: [{ target_label: a, replacement: $2 }]", "unknown-regex-group")]
    [InlineData("tags: [a], relabel_configs: [{ target_label: a, replacement: '${1}_b$$c' }]", "")]
    [InlineData("tags: [a], relabel_configs: [{ target_label: a, regex: '(?P<b>.*)', replacement: $b }]", "")]
    [InlineData("services: [], " + KeepName + "'.*-proxy' }]", "job-without-targets")]
    [InlineData("services: [], " + KeepName + "'.*-exporter' }]", "")]
    [InlineData("services: [page], " + KeepName + "pag }]", "job-without-targets")]
    [InlineData("services: [page], " + KeepName + "'pag.*' }]", "")]
    [InlineData("tags: [metircs]", "misspelled-scrape-service")]
    [InlineData("tags: [Metrics]", "misspelled-scrape-service")]
    [InlineData("tags: [shard2]", "")]
    [InlineData(
        "services: [page], relabel_configs: [{ source_labels: [__meta_consul_service_metadata_url], " + Probe,
        "target-scraped-twice"
    )]
    [InlineData("services: [page], relabel_configs: [{ source_labels: [__address__], " + Probe, "")]
    public void in_a_job(string job, string rule) => Assert.Equal(rule, ListRules(WithJob(job)));

    [Theory]
    [InlineData("/bin/kill -HUP", true)]
    [InlineData("/bin/kill -s HUP", true)]
    [InlineData("/bin/kill --signal HUP $MAINPID", false)]
    [InlineData("/bin/kill -HUP $(cat /run/consul.pid)", true)]
    [InlineData("/bin/true && /bin/kill -HUP $MAINPID", true)]
    [InlineData("/bin/sh -c 'true && kill -HUP $MAINPID'", false)]
    public void in_a_unit(string command, bool fails)
    {
        var rules = ListRules($"systemd: {{ Service: {{ ExecReload: \"{command}\" }} }}");

        Assert.Equal(fails, rules.Contains("unit-command-fails", StringComparison.Ordinal));
    }

    [Fact]
    public void the_keys_of_discovery_go_to_each_of_its_servers()
    {
        var yaml = Complete(WithJob("tags: [metrics], refresh_interval: 2m, allow_stale: false"));

        var jobs = Inputs.Build(yaml).Text("prometheus/consul.scrape.yml");

        Assert.Equal(3, Regex.Count(jobs, "\n {8}allow_stale: false\n {8}refresh_interval: \"?2m"));
        Assert.Equal(3, Regex.Count(jobs, "refresh_interval"));
    }

    private static string WithJob(string job) => $"prometheus: {{ jobs: {{ a: {{ {job} }} }} }}";

    private static string ListRules(string top) => string.Join(' ', Inputs.Findings(Complete(top)).Select(f => f.Rule));

    private static string Complete(string top) =>
        $$"""
        {{top}}
        acl: true
        agent: { client_addr: 0.0.0.0 }
        services: { shop: { port: 80, tags: [metrics, shard1] } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { c1: { address: 10.0.1.1, managed: false } } }
        """;
}
