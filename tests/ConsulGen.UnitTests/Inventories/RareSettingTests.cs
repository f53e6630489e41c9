namespace ConsulGen.Tests.Inventories;

/// <summary>Settings that no example has: what they generate, and how their mistakes are reported.</summary>
public class RareSettingTests
{
    private const string Rest = """

        vars: { flag: true, number: 3, list: [1, a] }
        datacenters:
          dc1: { servers: { agent: { client_addr: 0.0.0.0 }, hosts: { s1: { address: 10.0.0.1 } } } }
        """;

    [Theory]
    [InlineData("agent: { limits: { rpc_rate: '${vars.flag}' } }", "must be a number, but is `true`")]
    [InlineData("agent: { node_meta: '${vars.flag}' }", "must be a mapping of strings")]
    [InlineData("agent: { enable_debug: '${vars.number}' }", "must be true or false, but is `3`")]
    [InlineData("prometheus: { cert_file: /a }", "`cert_file` and `key_file` work only together")]
    [InlineData("prometheus: { ca_file: a }", "`a` is not a valid value for `ca_file`")]
    [InlineData("secrets: { a b: { env: A } }", "`a b` can't be the name of a secret")]
    [InlineData("files: { a: { dest: /etc/a, text: a, owner: a b } }", "`a b` can't be the `owner` of a file")]
    [InlineData("deploy: { api: 'http://10.0.0.1:8500' }", "Only a loopback address can use `http`")]
    [InlineData("consul: { service_manager: { start: [a], stop: [b] } }", "has no `pid` command")]
    [InlineData(
        "acl: { auth_methods: { ci: { type: jwt, config: { JWKSURL: 'https://a/' } } } }\nconsul: { version: 1.7.3 }",
        "The auth method `ci` needs Consul 1.8.0"
    )]
    [InlineData(
        "config_entries: [{ kind: service-resolver, name: a, redirect: { service: b } },"
            + " { kind: service-resolver, name: b, redirect: { service: a } }]",
        "the redirects of a form a loop"
    )]
    public void a_mistake_is_an_error_at_its_line(string keys, string text)
    {
        var finding = Assert.Single(
            Inputs.Findings(keys + Rest),
            finding => finding.Message.Contains(text, StringComparison.Ordinal)
        );

        Assert.Equal((Severity.Error, 1), (finding.Severity, finding.Span.Line));
    }

    [Theory]
    [InlineData("'${vars.list}'")]
    [InlineData("['${vars.list}']")]
    public void the_values_of_a_header_become_strings(string value)
    {
        var keys = $$"""services: { web: { check: { http: 'http://a/', interval: 5s, header: { A: {{value}} } } } }""";

        var text = Build(keys, "hosts/dc1/s1/rootfs/etc/consul.d/service-web.hcl");

        Assert.Contains("""A = ["1", "a"]""", text, StringComparison.Ordinal);
    }

    [Fact]
    public void prometheus_presents_its_certificate()
    {
        const string Keys = "tls: { https: true }\nprometheus: { scrape_agents: true, cert_file: /a, key_file: /b }";

        Assert.Matches("cert_file: \"/a\"\n +key_file: \"/b\"", Build(Keys, "prometheus/prometheus.yml"));
    }

    [Theory]
    [InlineData("1.8.4", true)]
    [InlineData("1.21.4", false)]
    public void the_dashboard_uses_the_old_metrics_of_requests_only_for_an_old_consul(string version, bool isOld)
    {
        var keys = $"consul: {{ version: {version} }}\nprometheus: {{ scrape_agents: true, dashboard: true }}";

        Assert.Equal(isOld, Build(keys, "grafana/consul.json").Contains("consul_http_", StringComparison.Ordinal));
    }

    private static string Build(string keys, string path) => Inputs.Build(keys + Rest).Text(path);
}
