namespace ConsulGen.Tests.Topologies;

public sealed class MonitoringTests
{
    private const string Env = "source_labels: [__meta_consul_metadata_env]";
    private const string KeepA = "{ action: keep, source_labels: [a], regex: ";

    [Theory]
    [InlineData($"{{ {Env}, regex: stg, action: keep }}", "web1")]
    [InlineData($"{{ {Env}, regex: stg, action: drop }}", "web2")]
    [InlineData($"{{ {Env}, regex: st, action: keep }}", "NoMatch")]
    [InlineData($"{{ {Env}, regex: '', action: keep }}", "web2")]
    [InlineData($"{{ {Env}, regex: stg, action: keep }}, {{ {Env}, regex: s.*, action: drop }}", "NoMatch")]
    [InlineData("{ source_labels: [__meta_consul_service_metadata_cost_center], regex: 7, action: keep }", "web1 web2")]
    [InlineData("{ source_labels: [meta_cost_center, node], regex: 7;web2, action: keep }", "web2")]
    [InlineData("{ source_labels: [job, service], separator: /, regex: node/shop, action: keep }", "web1 web2")]
    [InlineData("{ source_labels: [__meta_consul_tags], regex: '.*,blue,.*', action: drop }", "NoMatch")]
    [InlineData("{ source_labels: [__meta_consul_address], regex: '.*[.]2', action: keep }", "web2")]
    [InlineData("{ source_labels: [env], regex: stg, action: keep }", "NoMatch")]
    [InlineData("{ action: drop }", "NoMatch")]
    [InlineData($"{{ target_label: team, replacement: a }}, {{ {Env}, regex: stg, action: keep }}", "web1")]
    [InlineData($"{{ {Env}, target_label: env }}, {{ source_labels: [env], regex: stg, action: keep }}", "web1")]
    [InlineData($"{{ action: labeldrop, regex: a }}, {{ {Env}, regex: stg, action: keep }}", "web1")]
    [InlineData($"{{ action: labeldrop, regex: .*_env }}, {{ {Env}, regex: stg, action: keep }}", "NoMatch")]
    [InlineData($"{{ {Env}, regex: s(.+), target_label: a, replacement: '${{1}}$$$1x' }}, {KeepA}'tg\\$' }}", "web1")]
    [InlineData($"{{ {Env}, target_label: a, action: uppercase }}, {KeepA}STG }}", "Unknown")]
    [InlineData($"{{ {Env}, target_label: $1 }}, {KeepA}stg }}", "Unknown")]
    [InlineData($"{{ action: labelmap, regex: .*_env, replacement: a }}, {KeepA}stg }}", "Unknown")]
    [InlineData($"{{ {Env}, target_label: node, action: keepequal }}", "Unknown")]
    [InlineData($"{{ {Env}, regex: '[[:alpha:]]+', action: keep }}", "Unknown")]
    [InlineData("{ source_labels: [__meta_consul_health], regex: passing, action: keep }", "Unknown")]
    [InlineData("{ source_labels: [__meta_consul_metadata_consul_version], regex: 2.*, action: keep }", "Unknown")]
    public void a_job_finds_the_targets_that_its_rules_keep(string rules, string expected)
    {
        var topology = Compile($"jobs: {{ node: {{ tags: [metrics], relabel_configs: [{rules}] }} }}").Topology;

        var answer = Assert.Single(topology.Effects.Lookups, lookup => lookup.Kind == LookupKind.ScrapeJob).Answer;

        var hosts = string.Join(' ', answer.Instances.Select(instance => instance.Agent.Name));
        Assert.Equal(expected, answer.Outcome == Outcome.Found ? hosts : $"{answer.Outcome}");
    }

    [Theory]
    [InlineData("10.0.1.1", "0.0.0.0", "127.0.0.1")]
    [InlineData("10.0.1.1, 10.0.1.2", "0.0.0.0", "127.0.0.1")]
    [InlineData("10.0.1.1, 10.0.1.2", "127.0.0.1", "127.0.0.1")]
    [InlineData("10.0.1.1, 10.0.9.1", "0.0.0.0", "10.0.0.1 10.0.0.2 10.0.0.3")]
    [InlineData("10.0.1.1, 10.0.1.2", "${address}", "10.0.0.1 10.0.0.2 10.0.0.3")]
    public void prometheus_asks_the_local_agent_if_each_machine_has_one(string addresses, string bind, string expected)
    {
        var compilation = Compile($"address: [{addresses}], jobs: {{ node: {{ tags: [metrics] }} }}", bind: bind);

        var jobs = Inputs.Built(compilation).Text("prometheus/consul.scrape.yml");

        var asked = Regex.Matches(jobs, "server: \"(.*):850[01]\"").Select(match => match.Groups[1].Value);
        Assert.Equal(expected, string.Join(' ', asked));
        Assert.DoesNotContain(compilation.Findings, finding => finding.Rule == "scrape-unreachable-agent");
    }

    [Theory]
    [InlineData("http: 'http://${address}/'", null)]
    [InlineData("http: 'http://${address}/', method: GET, tls_skip_verify: false", null)]
    [InlineData("http: 'http://${address}/', header: { Host: [shop] }", "`header`")]
    [InlineData("http: 'http://${address}/', method: POST", "`method`")]
    [InlineData("http: 'https://${address}/', tls_skip_verify: true", "`tls_skip_verify`")]
    [InlineData("http: 'https://${address}/', tls_server_name: shop", "`tls_server_name`")]
    [InlineData("tcp: '${address}:80', tcp_use_tls: true", "`tcp_use_tls`")]
    [InlineData("http: 'http://localhost?full'", "probes nothing")]
    [InlineData("tcp: '0.0.0.0:80'", "probes nothing")]
    public void a_check_gets_either_a_probe_or_a_finding(string check, string? expected)
    {
        var compilation = Compile("blackbox: '127.0.0.1:9115'", checks: $"{{ {check}, interval: 10s }}");

        var jobs = Inputs.Built(compilation).Text("prometheus/consul.scrape.yml");

        var findings = compilation.Findings.Where(finding => finding.Rule == "check-not-probed").ToList();
        Assert.Equal(expected is null, jobs.Contains("9115", StringComparison.Ordinal));
        if (expected is null)
            Assert.Empty(findings);
        else
            Assert.Contains(expected, Assert.Single(findings).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void two_inventories_share_no_name_on_the_prometheus_machine()
    {
        Assert.Equal(8, ListNames("prod").Count);
        Assert.Empty(ListNames("prod").Intersect(ListNames("staging")));

        static HashSet<string> ListNames(string name)
        {
            var bundle = BuildEverything(name);
            var text = bundle.Text("prometheus/consul.scrape.yml") + bundle.Text("prometheus/rules/consul.rules.yml");
            var names = Regex.Matches(text, "(?:job_name|- name|_file): (.*)").Select(match => match.Groups[1].Value);
            var dashboard = JsonNode.Parse(bundle.Text("grafana/consul.json"))!;
            return [.. names, $"{dashboard["uid"]}", $"{dashboard["title"]}"];
        }
    }

    [Theory]
    [InlineData("prometheus/rules/consul.rules.yml")]
    [InlineData("grafana/consul.json")]
    public void each_selector_names_the_cluster(string file)
    {
        var queries = BuildEverything("prod").Text(file).Split('\n').Where(line => Regex.IsMatch(line, "expr\"?:"));

        var selectors = Regex.Matches(string.Concat(queries), "{[^}]*}");

        Assert.NotEmpty(selectors);
        Assert.All(selectors, s => Assert.Contains("consul_cluster=\\\"prod\\\"", s.Value, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("alerts: true, alertmanagers: []", true)]
    [InlineData("alerts: true, alertmanagers: '[fd00::1]:9093'", false)]
    public void the_readme_says_if_alerts_reach_nobody(string keys, bool isNobody)
    {
        var bundle = Inputs.Built(Compile("scrape_agents: true, " + keys));

        var readme = bundle.Text("prometheus/README.md");
        Assert.Equal(isNobody, readme.Contains("names no Alertmanager", StringComparison.Ordinal));
        Assert.NotEqual(isNobody, bundle.Text("prometheus/prometheus.yml").Contains("9093", StringComparison.Ordinal));
    }

    [Fact]
    public void vmagent_needs_a_connection_for_each_service_over_https()
    {
        var services = Enumerable.Range(1, 200).Select(n => $"s{n}: {{ port: {20000 + n}, tags: [metrics] }}");
        var names = string.Join(", ", Enumerable.Range(1, 201).Select(n => $"s{n}"));
        var dropsAll = $"jobs: {{ node: {{ services: [{names}], "
            + "tags: [metrics], relabel_configs: [{ action: drop }] } }";

        var findings = Compile(dropsAll, services: string.Join(", ", services)).Findings;

        var finding = Assert.Single(findings, finding => finding.Rule == "discovery-exceeds-connections");
        Assert.Contains("services, vmagent opens 202 connections", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("keep", false)]
    [InlineData("drop", true)]
    public void backups_get_their_own_job_unless_another_keeps_the_node_exporters(string action, bool hasOwnJob)
    {
        var bundle = Inputs.Build(
            $$"""
            consul: { version: 2.1.0 }
            agent: { client_addr: 0.0.0.0 }
            backup: { every: 1h }
            services: { node: { port: 9100, tags: [metrics] } }
            prometheus:
              scrape_agents: true
              alerts: true
              alertmanagers: []
              jobs: { node: { tags: [metrics], relabel_configs: [{ action: {{action}} }] } }
            datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """
        );

        var jobs = bundle.Text("prometheus/consul.scrape.yml");

        Assert.Equal(hasOwnJob, jobs.Contains("consul-backup", StringComparison.Ordinal));
    }

    private static Bundle BuildEverything(string name) =>
        Inputs.Built(
            Compile(
                "scrape_agents: true, alerts: true, alertmanagers: [], dashboard: true, blackbox: 'a:1', "
                    + "jobs: { a: { tags: [metrics] } }",
                name,
                checks: "{ tcp: '${address}:80', interval: 10s }"
            )
        );

    private static Compilation Compile(
        string prometheus,
        string name = "prod",
        string bind = "0.0.0.0",
        string checks = "",
        string services = ""
    ) =>
        Inputs.Compile(
            $$"""
            consul: { version: 2.1.0 }
            agent: { client_addr: "{{bind}}" }
            tls: { https: true }
            acl: true
            prometheus: { {{prometheus}} }
            services: { {{services}} }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  services:
                    shop: { port: 80, tags: [metrics, blue], meta: { cost-center: "7" }, checks: [{{checks}}] }
                  hosts:
                    web1: { address: 10.0.1.1, agent: { node_meta: { env: stg } } }
                    web2: { address: 10.0.1.2 }
            """,
            name
        );
}
