namespace ConsulGen.Tests.Commands;

/// <summary>What a new user reads after a first mistake, and what a first bundle has.</summary>
public sealed class AdviceTests
{
    private const string Cluster = """
        consul: { version: 1.21.4 }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { web1: { address: 10.0.1.1 } } }

        """;

    [Theory]
    [InlineData("config_format: json", "Move it below `consul`.")]
    [InlineData("service_manager: supervisor", "Move it below `consul`.")]
    [InlineData("scrape_agents: true", "Move it below `prometheus`.")]
    [InlineData("services: [web]", "as in `services: { node-exporter: { port: 9100")]
    [InlineData("lint: { ignore: [single-server] }", "as in `ignore: { even-server-count: \"migration until May\" }`")]
    [InlineData("prometheus: { dashboard: true }", "Set `prometheus.scrape_agents` to `true` or `servers`.")]
    [InlineData("deploy: { hosts: external }", "Set `deploy.api`")]
    public void a_misplaced_setting_gets_the_right_form(string line, string help) =>
        Assert.Contains(help, Assert.Single(Inputs.Compile(Cluster + line).Findings).Help, StringComparison.Ordinal);

    [Theory]
    [InlineData("explain service_manager", "# consul.service_manager")]
    [InlineData("explain 1.15.1", "fixed in: 1.15.2")]
    [InlineData("reboot", "restart --reboot")]
    [InlineData("history", "status --history")]
    public void a_guess_leads_to_the_right_name(string arguments, string expected)
    {
        var result = Tool.Run(arguments.Split(' '));
        Assert.Contains(expected, result.Out + result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void the_bugs_of_a_version_are_one_finding_after_the_errors()
    {
        var yaml = Cluster.Replace("1.21.4", "1.15.1", StringComparison.Ordinal) + "agent: { log_level: LOUD }";
        var findings = Inputs.CompileWithAge(yaml).Findings;
        Assert.Equal(Severity.Error, findings[0].Severity);
        var bugs = Assert.Single(findings, f => f.Rule == "known-bad-release");
        Assert.Contains("`consulgen explain 1.15.1`", bugs.Help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deploy/site.yml", "", "deploy: { vendor: true }")]
    [InlineData("prometheus/prometheus.yml", "prometheus: false", "prometheus: true")]
    [InlineData("grafana/consul.json", "prometheus: true", "prometheus: { scrape_agents: true, dashboard: true }")]
    [InlineData("hosts/dc1/web1/rootfs/usr/local/sbin/consul-rejoin", "", "rejoin: true")]
    public void a_part_exists_only_on_request(string path, string without, string with)
    {
        const string Open = "agent: { client_addr: 0.0.0.0 }\nacl: true\n";
        Assert.DoesNotContain(Inputs.Build(Cluster + Open + without).Files, file => file.Path == path);
        Assert.Contains(Inputs.Build(Cluster + Open + with).Files, file => file.Path == path);
    }

    [Fact]
    public void the_readme_leads_to_the_load_balancer_and_to_a_token_that_exists()
    {
        const string Rest = """
                load_balancers: { listeners: { servers: [https] }, hosts: { lb: { address: 10.0.0.9 } } }
            tls: true
            ui: true
            acl: true
            """;
        var readme = Inputs.Build(Cluster + Rest).Text("README.md");
        Assert.Contains("Open `https://10.0.0.9:8501`", readme, StringComparison.Ordinal);
        Assert.Contains("--show management.token", readme, StringComparison.Ordinal);
    }

    [Fact]
    public void the_readme_of_each_example_names_its_units_and_kernel_settings()
    {
        foreach (var bundle in Repository.Inventories.Select(ExampleBundles.Build))
        {
            var readme = bundle.Text("README.md");
            foreach (var path in bundle.Files.Select(file => file.Path))
                if (Regex.Match(path, @"/systemd/system/([\w-]+?)(-envoy-.*)?\.service$") is { Success: true } unit)
                    Assert.Contains($"| `{unit.Groups[1].Value}", readme, StringComparison.Ordinal);
                else if (path.Contains("/sysctl.d/", StringComparison.Ordinal))
                    Assert.Contains("/etc/sysctl.d", readme, StringComparison.Ordinal);
        }
    }
}
