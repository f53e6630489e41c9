namespace ConsulGen.Tests.Linting;

/// <summary>Settings for the programs around Consul: systemd, supervisor, Prometheus, Nomad and TLS clients.</summary>
public sealed class ProgramSettingTests
{
    private const string Supervised = "consul: { version: 2.1.1, service_manager: supervisor }\nsupervisor: ";
    private const string Watched = "prometheus: { scrape_agents: true, alertmanagers: [], ";
    private const string External = "tls: { certificates: external, https: true";
    private const string Nomad = "apps: { nomad-client: {} }, agent: { ports: { http: -1, ";

    [Theory]
    [InlineData("Service: { Restart: allways }", "always")]
    [InlineData("Service: { Restart: false }", "no")]
    [InlineData("Service: { MemoryMax: 4GB }", "4G")]
    [InlineData("Service: { MemoryMax: 4Gi }", "4G")]
    [InlineData("Service: { CPUQuota: 2 }", "200%")]
    [InlineData("Service: { LimitNOFILE: unlimited }", "infinity")]
    [InlineData("Service: { StandardOutput: /var/log/consul.log }", "append:/var/log/consul.log")]
    [InlineData("Service: { KillSignal: sigint }", "SIGINT")]
    [InlineData("Service: { RuntimeDirectory: /run/consul }", "consul")]
    [InlineData("Service: { SuccessExitStatus: TEMPFIAL }", "TEMPFAIL")]
    [InlineData("Service: { SystemCallErrorNumber: EPREM }", "EPERM")]
    [InlineData("Service: { RestartSec: 5mins }", "5min")]
    [InlineData("Service: { AmbientCapabilities: CAP_NET_BIND_SERVIC }", "CAP_NET_BIND_SERVICE")]
    [InlineData("Service: { CapabilityBoundingSet: CAP_NET_BIND }", "CAP_NET_BIND_SERVICE")]
    [InlineData("Unit: { Wants: 'docker, time-sync.taget' }", "docker.service time-sync.target")]
    public void names_the_nearest_value_of_a_directive(string setting, string meant) =>
        AssertOneFinding($"systemd: {{ {setting} }}", "invalid-directive", $"Did you mean `{meant}`?");

    [Theory]
    [InlineData("167h", false)]
    [InlineData("168h", true)]
    public void an_alert_can_wait_for_less_than_a_week(string duration, bool isRefused)
    {
        var alerts = $"alerts: {{ rules: {{ ConsulSlowCommit: {{ for: {duration} }} }} }}";
        Assert.Equal(isRefused, Compile($"{Watched}{alerts} }}").HasErrors);
    }

    [Theory]
    [InlineData("Service: { MemoryLimit: 4G, CPUShares: 512, X-Team: a }")]
    [InlineData("Service: { PrivateTmp: disconnected, RestartMode: direct, StandardOutput: syslog }")]
    [InlineData("Service: { UMask: 0027, MemoryHigh: 1G 512M, EnvironmentFile: -/etc/default/consul }")]
    [InlineData("Service: { Type: notify, TimeoutStartSec: infinity }")]
    [InlineData("Service: { Type: notify, TimeoutStartSec: 0min }")]
    [InlineData("Unit: { OnFailure: 'mail@%n' }")]
    public void accepts_deprecated_and_new_directives(string setting) =>
        Assert.Empty(Compile($"systemd: {{ {setting} }}").Findings);

    [Theory]
    [InlineData("systemd: { Service: { Wants: a.service } }", "invalid-directive", "Move it to `Unit`")]
    [InlineData("systemd: { environment: { A: b } }", "invalid-directive", "`environment`")]
    [InlineData(Supervised + "{ autorestart: always }", "invalid-directive", "Did you mean `true`?")]
    [InlineData(Supervised + "{ stdout_logfile_maxbytes: 50M }", "invalid-directive", "Did you mean `50MB`?")]
    [InlineData(Supervised + "{ stopasgroup: true, killasgroup: false }", "invalid-directive", "`killasgroup`")]
    [InlineData(Supervised + "{ stdout_logfile: '/tmp/%(program)s.log' }", "invalid-directive", "`program_name`")]
    [InlineData(Supervised + "{ stdout_logfile: '/tmp/%(program_name).log' }", "invalid-directive", "`%(NAME)s`")]
    [InlineData(Supervised + "{ numprocs: 0 }", "invalid-directive", "Remove `numprocs`")]
    [InlineData("systemd: { Service: { MaxMemory: 1G } }", "misspelled-directive", "`MemoryMax`")]
    [InlineData("systemd: { Service: { FutureThing: b } }", "misspelled-directive", "newer")]
    [InlineData(Watched + "alerts: { labels: { env: '${name}' } } }", "invalid-placeholder", "the value itself")]
    [InlineData(Supervised + "{ startsec: 5 }", "misspelled-directive", "`startsecs`")]
    [InlineData(Supervised + "{ environment: { A: 2 } }", "wrong-type", "`environment`")]
    [InlineData(Watched + "alerts: { rules: { Mine: { for: 1m } } } }", "unknown-alert", "your own file")]
    [InlineData(Watched + "alerts: { rules: { ConsulNoLeader: { expr: up } } } }", "unknown-key", "your own file")]
    [InlineData(Watched + "alerts: { labels: { node: a } } }", "unknown-key", "not one of")]
    [InlineData(Watched + "jobs: { a: { static_configs: [{ targets: [a] }] } } }", "unknown-key", "your own file")]
    [InlineData(Watched + "jobs: { a: { labels: { team: a } } } }", "missing-key", "`services")]
    [InlineData("tls: { names: ['https://a.example'] }", "invalid-certificate-name", "protocol")]
    [InlineData("tls: { names: ['*.dc1.consul'] }", "reserved-certificate-name", "Remove it")]
    [InlineData(External + ", names: [a.example] }", "unused-setting", "where you issue")]
    public void reports_a_mistake_once(string top, string rule, string help) => AssertOneFinding(top, rule, help);

    [Fact]
    public void tunes_the_alerts_of_a_teams_template()
    {
        var bundle = Inputs.Built(
            Compile(
                "templates: { alerts.yml: alerts.liquid }\n"
                    + Watched
                    + "alerts: { labels: { team: a }, rules: { NoAgent: { for: 3m } } } }"
            )
        );

        var rules = InventoryJson.Parse(bundle.Text("prometheus/rules/consul.rules.yml"))["groups"]![1]!["rules"]!;

        Assert.Null(rules[0]!["labels"]);
        Assert.Equal("a 3m", $"{rules[1]!["labels"]!["team"]} {rules[1]!["for"]}");
    }

    [Fact]
    public void a_certificate_gets_the_names_of_its_levels()
    {
        var compilation = Compile(
            "tls: { names: [Consul.Example.org] }",
            "tls: { names+: ['${address}', '*.web.example.org', 192.0.2.7] },"
        );

        var certificates = compilation.Topology.RequiredSecrets.Clusters[0].Certificates;

        Assert.Empty(compilation.Findings);
        Assert.Equal("DNS:consul.example.org", certificates.Single(c => c.Holder == "s1").Names[^1]);
        Assert.Equal(
            "DNS:localhost DNS:consul.example.org DNS:*.web.example.org IP:192.0.2.7",
            string.Join(' ', certificates.Single(c => c.Holder == "c1").Names.TakeLast(4))
        );
    }

    [Fact]
    public void a_client_requests_the_names_with_auto_encrypt()
    {
        var compilation = Compile("tls: { clients: auto_encrypt, names: [a.example.org, 192.0.2.7] }");

        var request = compilation.Topology.Agents.Single(agent => !agent.IsServer).Config.Map("auto_encrypt");

        Assert.Empty(compilation.Findings);
        Assert.Equal("a.example.org", string.Join(' ', request["dns_san"]!.Texts()));
        Assert.Equal("10.0.1.1 192.0.2.7", string.Join(' ', request["ip_san"]!.Texts()));
    }

    [Theory]
    [InlineData("tls: true", "", "")]
    [InlineData(External + " }", "", "server.dc1.consul")]
    [InlineData(External + " }", "tls: { names: ['a.${datacenter}.consul'] },", "a.dc1.consul server.dc1.consul")]
    public void prometheus_verifies_a_name_that_the_certificate_has(string tls, string clients, string expected)
    {
        var bundle = Inputs.Built(Compile($"{tls}\nprometheus: true", clients));

        var names = Regex.Matches(bundle.Text("prometheus/consul.scrape.yml"), "server_name: \"(.*)\"");

        Assert.Equal(expected, string.Join(' ', names.Select(name => name.Groups[1].Value).Order()));
        Assert.Contains("consul-ca.pem", bundle.Text("prometheus/README.md"), StringComparison.Ordinal);
    }

    [Fact]
    public void nomad_uses_grpc_with_tls_over_https()
    {
        var compilation = Compile("tls: { https: true }", Nomad + "grpc: -1, grpc_tls: 8503 } },");

        var file = Inputs
            .Built(compilation)
            .Files.Single(one => one.Path.EndsWith("nomad-client/consul.hcl", StringComparison.Ordinal));

        Assert.Empty(compilation.Findings);
        Assert.Matches("grpc_address = \"127.0.0.1:8503\"\n  grpc_ca_file = \".*/nomad-client/ca.pem\"", file.Text);
    }

    [Fact]
    public void nomad_needs_the_tls_port_over_https() =>
        Assert.Contains(
            Compile("tls: { https: true }", Nomad + "grpc_tls: -1 } },").Findings,
            finding => finding is { Rule: "app-setting-overridden", Condition: "tls-port" }
        );

    [Theory]
    [InlineData("1.7.3", true)]
    [InlineData("1.8.0", false)]
    public void a_list_of_mappings_crashes_an_old_agent(string version, bool crashes)
    {
        var compilation = Compile(
            $"consul: {{ version: {version} }}",
            "services: { web: { port: 80, connect: { sidecar_service: { proxy: { config: { a: [{ b: 1 }, { b: 2 }] "
                + "} } } } } },"
        );

        Assert.Equal(crashes, compilation.Findings.Any(finding => finding.Rule == "proxy-definition"));
    }

    private static void AssertOneFinding(string top, string rule, string help)
    {
        var finding = Assert.Single(Compile(top).Findings);
        Assert.Equal(rule, finding.Rule);
        Assert.Contains(help, finding.Help, StringComparison.Ordinal);
    }

    private static Compilation Compile(string top, string clients = "") =>
        Inputs.Compile(
            $$"""
            {{top}}
            {{(top.StartsWith("tls:", StringComparison.Ordinal) ? "" : "tls: true")}}
            gossip: true
            acl: true
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { {{clients}} hosts: { c1: { address: 10.0.1.1 } } }
            """
        );
}
