namespace ConsulGen.Tests.Topologies;

public sealed class ScrapeSelectionTests
{
    private const string SetAddress = "target_label: __address__";
    private const string ToHost = $"{{ source_labels: [__meta_consul_address], {SetAddress}, replacement: '$1:9100' }}";
    private const string ToPort = $"{{ source_labels: [__address__], {SetAddress}, replacement: '${{1}}:9100', regex: ";

    [Theory]
    [InlineData("services: [shop]", "shop")]
    [InlineData("services: [SHOP, cart, nomad]", "cart shop")]
    [InlineData("services: [shop-sidecar-proxy]", "shop-sidecar-proxy")]
    [InlineData("services: [consul]", "consul")]
    [InlineData("services: [nomad]", "OutsideInventory")]
    [InlineData("services: [shop, cart], tags: [blue]", "shop")]
    [InlineData("services: [cart], tags: [blue]", "NoMatch")]
    [InlineData("tags: [metrics]", "cart shop")]
    [InlineData("tags: [metrics, blue]", "shop")]
    [InlineData("tags: [Metrics]", "UndeclaredService")]
    [InlineData("services: []", "cart shop")]
    [InlineData($"services: [], relabel_configs: [{ToHost}]", "cart consul shop")]
    [InlineData($"services: [], relabel_configs: [{ToPort}'(.*):80' }}]", "cart shop")]
    public void a_job_finds_the_services_that_it_selects(string keys, string expected)
    {
        var answer = Assert.Single(Compile($"jobs: {{ a: {{ {keys} }} }}").Topology.Effects.Lookups).Answer;

        var names = answer.Instances.Select(instance => instance.Name).Distinct().Order(StringComparer.Ordinal);
        Assert.Equal(expected, answer.Outcome == Outcome.Found ? string.Join(' ', names) : $"{answer.Outcome}");
    }

    [Theory]
    [InlineData("scheme: http", "missing-key", "`services: [web]` to select by name, `tags: [metrics]`")]
    [InlineData("tags: []", "missing-key", "or `services: []`")]
    [InlineData("tag: metrics", "unknown-key", "Did you mean `tags`?")]
    [InlineData("services: shop", "wrong-type", "`[shop]`")]
    [InlineData("services: ['shop.*']", "value-not-allowed", "add a `keep` rule")]
    [InlineData("services: [shop], consul_labels: [nodes]", "value-not-allowed", "Did you mean `node`?")]
    [InlineData("services: [vault, shpo]", "misspelled-scrape-service", "Did you mean `shop`?")]
    [InlineData("services: [Shop], tags: [metrics]", "misspelled-scrape-service", "Did you mean `shop`?")]
    [InlineData("services: [cart], tags: [blue]", "lookup-finds-nothing", "Correct the job's `tags`")]
    [InlineData(
        "services: [shop], consul_labels: [node], relabel_configs: [{ source_labels: [service], target_label: app }]",
        "unknown-target-label",
        "Add `service` to `consul_labels`"
    )]
    public void a_mistake_in_a_job_gets_one_finding(string keys, string rule, string help)
    {
        var finding = Assert.Single(ListNewFindings($"jobs: {{ a: {{ {keys} }} }}"));

        Assert.Equal(rule, finding.Rule);
        Assert.Contains(help, finding.Help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("services: [nomad-client, vault], tags: [http]")]
    [InlineData("services: [shop, shop2]")]
    [InlineData("services: [Shop]")]
    [InlineData("services: [], relabel_configs: [{ source_labels: [service], regex: .*redis.*, action: keep }]")]
    public void a_job_can_select_what_the_inventory_lacks(string keys) =>
        Assert.Empty(ListNewFindings($"jobs: {{ a: {{ {keys} }} }}"));

    [Theory]
    [InlineData("tags: [metrics]", ToHost, "[datacenter, node, role]")]
    [InlineData("services: []", ToPort + "'([^:]+):\\d+' }", "[datacenter, node, role]")]
    [InlineData("services: [shop, cart], consul_labels: [node, meta]", ToHost, "[node]")]
    [InlineData("services: [cart]", $"{{ {SetAddress}, replacement: 'lb:80' }}", "[datacenter, role]")]
    [InlineData("services: [redis, mongo]", ToPort + "'(.*):.*' }", "[datacenter, node, role]")]
    [InlineData("tags: [metrics]", ToHost + ", { action: labelmap, regex: __meta_consul_(dc) }", "node, role]")]
    [InlineData("tags: [metrics], consul_labels: [], meta_labels: [team]", ToHost, "`team` from `meta_labels`")]
    [InlineData("tags: [metrics], consul_labels: [datacenter, node, role]", ToHost, null)]
    [InlineData("tags: [blue]", ToHost, null)]
    [InlineData("services: [redis]", ToHost, null)]
    [InlineData("services: []", ToPort + "'(.*):8300' }", null)]
    [InlineData("tags: [metrics]", ToHost + ", { action: labeldrop, regex: service.*|meta_.* }", null)]
    [InlineData("tags: [metrics]", "{ source_labels: [__address__], target_label: __param_target }, " + ToHost, null)]
    [InlineData("tags: [metrics]", ToHost + ", { source_labels: [service], target_label: job }", null)]
    public void labels_that_keep_equal_targets_apart_get_a_warning(string keys, string rules, string? help)
    {
        var findings = ListNewFindings($"jobs: {{ a: {{ {keys}, relabel_configs: [{rules}] }} }}");

        Assert.Equal(help is null ? [] : ["target-scraped-twice"], findings.Select(finding => finding.Rule));
        Assert.All(findings, finding => Assert.Contains(help!, finding.Help, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("services: [shop]", true)]
    [InlineData("services: []", true)]
    [InlineData("services: [nomad]", false)]
    [InlineData("services: [], relabel_configs: [{ source_labels: [service], regex: nomad, action: keep }]", false)]
    public void an_alert_expects_targets_only_if_the_inventory_has_them(string keys, bool isExpected)
    {
        var prometheus = $"scrape_agents: true, alerts: true, alertmanagers: [], jobs: {{ a: {{ {keys} }} }}";
        var bundle = Inputs.Built(Compile(prometheus));

        var rules = bundle.Text("prometheus/rules/consul.rules.yml");

        Assert.Equal(isExpected, rules.Contains("job=\\\"a\\\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("servers", false)]
    public void only_scraped_clients_get_telemetry_an_open_port_and_a_panel(string agents, bool scrapesClients)
    {
        var keys = $"scrape_agents: {agents}, address: 10.0.9.1, alerts: true, alertmanagers: [], dashboard: true";
        var compilation = Compile(keys, clientAddress: scrapesClients ? "0.0.0.0" : "127.0.0.1");
        var topology = compilation.Topology;
        var bundle = Inputs.Built(compilation);

        foreach (var agent in topology.Agents)
        {
            var isScraped = agent.IsServer || scrapesClients;
            var callers = topology.Effects.Reach.OpenPortsOf(agent).SelectMany(port => port.From);
            Assert.Equal(isScraped, agent.Metrics.AreForPrometheus);
            Assert.Equal(isScraped, callers.Any(caller => caller.IsPrometheus));
            Assert.Equal(isScraped, Contains("prometheus/prometheus.yml", agent.Address + ":"));
        }

        Assert.Equal(scrapesClients, Contains("grafana/consul.json", "role=\\\"client\\\""));
        Assert.Equal(!scrapesClients, Contains("prometheus/rules/consul.rules.yml", "role=\\\"server\\\"} != 0) <"));
        var findings = Compile(keys, clientAddress: "127.0.0.1").Findings;
        Assert.Equal(scrapesClients, findings.Any(finding => finding.Rule == "scrape-unreachable-agent"));

        bool Contains(string file, string text) => bundle.Text(file).Contains(text, StringComparison.Ordinal);
    }

    /// <summary>The findings that the inventory doesn't have with a plain <c>prometheus</c> block.</summary>
    private static List<Finding> ListNewFindings(string prometheus)
    {
        var usual = Compile("scrape_agents: true").Findings.Select(finding => finding.Rule);
        return [.. Compile(prometheus).Findings.Where(finding => !usual.Contains(finding.Rule))];
    }

    private static Compilation Compile(string prometheus, string clientAddress = "0.0.0.0") =>
        Inputs.Compile(
            $$"""
            consul: { version: 2.1.0 }
            tls: { https: true }
            acl: true
            prometheus: { {{prometheus}} }
            datacenters:
              dc1:
                servers: { agent: { client_addr: 0.0.0.0 }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  agent: { client_addr: {{clientAddress}} }
                  services:
                    shop: { port: 80, tags: [metrics, blue], meta: { team: a }, connect: { sidecar_service: {} } }
                    cart: { port: 81, tags: [metrics] }
                  hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }
            """
        );
}
