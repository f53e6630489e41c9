namespace ConsulGen.Tests.Security;

/// <summary>A cluster is open only if the inventory says so.</summary>
public sealed class ExposureTests
{
    private const string Secure = "gossip: true\ntls: true\nacl: true\n";
    private const string Plain = "gossip: false\ntls: false\n";
    private const string OpenApi = "agent: { client_addr: 0.0.0.0 }\n";
    private const string Verified =
        "gossip: true\ntls: { https: true }\nagent: { client_addr: 0.0.0.0, tls: { https: { verify_incoming: true }";
    private const string PlainGrpc = "agent: { ports: { grpc: 8502 }, addresses: { grpc: 0.0.0.0 } }\n";
    private const string OwnFiles = "ca_file: /etc/ca.pem, cert_file: /etc/h.pem, key_file: /etc/h.key";
    private const string Site =
        "server_name: c.example.org, ssl_certificate: /etc/c.pem, ssl_certificate_key: /etc/c.key";

    [Theory]
    [InlineData("", "", "acl-undecided")]
    [InlineData("gossip: true\ntls: { verify: outgoing }", "", "acl-undecided")]
    [InlineData($"gossip: true\ntls: true\n{OpenApi}", "", "acl-undecided")]
    [InlineData("tls: true\nagent: { client_addr: '{{ GetPrivateIP }}' }", "", "acl-undecided")]
    [InlineData("firewall: nftables", "networks: [10.0.0.0/16]", "acl-undecided")]
    [InlineData("agent: { acl: { default_policy: deny } }", "", "acl-undecided")]
    [InlineData("tls: true", "", "acl-undecided")]
    [InlineData("acl: true", "", "acl-undecided")]
    [InlineData("acl: true\ntls: true", "", "acl-undecided")]
    [InlineData("acl: true\ngossip: true", "", "acl-undecided")]
    [InlineData("acl: true\nfirewall: nftables", "", "acl-undecided")]
    [InlineData("gossip: true\ntls: { clients: auto_encrypt }", "", "acl-undecided")]
    [InlineData($"{Plain}agent: {{ acl: {{ enabled: true }} }}", "", "acl-undecided")]
    [InlineData($"{Plain}agent: {{ acl: {{ enabled: true, default_policy: allow }} }}", "", null)]
    [InlineData($"{Plain}acl: {{ default_policy: allow }}", "", null)]
    [InlineData($"{Plain}acl: true\nui: true", "", null)]
    [InlineData("acl: true\ngossip: { verify: none }\ntls: { verify: outgoing }", "", null)]
    [InlineData("acl: true\ntls: false\nagent: { encrypt: { secret: gossip_key } }", "", null)]
    [InlineData("gossip: true\ntls: { clients: auto_encrypt }\nacl: true", "", null)]
    [InlineData("acl: false", "", null)]
    [InlineData("acl: { enabled: false }", "", null)]
    [InlineData($"acl: false\n{OpenApi}", "", null)]
    [InlineData("", "acl: false", null)]
    [InlineData("gossip: true\ntls: true", "", null)]
    [InlineData("firewall: nftables", "", null)]
    [InlineData("acl: false\nagent: { client_addr: 0.0.0.0, enable_script_checks: true }", "", "remote-script-checks")]
    [InlineData("acl: false\nagent: { disable_remote_exec: false }", "", "remote-exec-without-token")]
    [InlineData(
        "acl: { anonymous: { policies: [web] }, policies: { web: { service: { web: write } } } }\n"
            + $"{Plain}agent: {{ client_addr: 0.0.0.0, enable_script_checks: true }}",
        "",
        "remote-script-checks"
    )]
    [InlineData(Secure + OpenApi, "", "api-unencrypted")]
    [InlineData($"{Secure}agent: {{ addresses: {{ http: '{{{{ GetPrivateIP }}}}' }} }}", "", "api-unencrypted")]
    [InlineData($"{Secure}{OpenApi}lint: {{ ignore: {{ api-unencrypted: old apps }} }}", "", null)]
    [InlineData($"{Secure}{OpenApi}firewall: nftables", "", null)]
    [InlineData($"{Secure}agent: {{ client_addr: 127.0.0.1 169.254.1.1 }}", "", null)]
    [InlineData($"{Secure}ui: true", "consul: { version: 1.16.7 }", "default-token-exposed")]
    [InlineData(Secure, "consul: { version: 1.16.7 }", null)]
    [InlineData($"{Secure}ui: {{ allow: [10.9.0.0/16] }}", "", "restriction-not-enforced")]
    [InlineData($"{Secure}ui: {{ allow: [any] }}", "", null)]
    [InlineData($"{Secure}firewall: {{ allow: {{ dns: [10.9.0.0/16] }} }}", "", "restriction-not-enforced")]
    [InlineData($"{Secure}firewall: {{ allow: {{ dns: [10.9.0.0/16] }} }}", "firewall: nftables", null)]
    [InlineData($"{Secure}firewall: nftables\nui: {{ allow: [127.0.0.1] }}", "", null)]
    [InlineData($"{Secure}prometheus: {{ alerts: true, alertmanagers: [] }}", "", "alerts-never-fire")]
    [InlineData("gossip: true\nacl: true\ntls: { cert: /etc/a.pem, key: /etc/a.key }", "", "certificates-undecided")]
    [InlineData("gossip: true\nacl: true\ntls: { cert: /etc/a.pem, certificates: generated }", "", null)]
    [InlineData("gossip: true\nacl: true\ntls: { ca: /etc/consul.d/tls/ca.pem }", "", null)]
    [InlineData(Verified + " } }", "", "acl-undecided")]
    [InlineData(Verified + " }, connect: { enabled: false } }", "", "acl-undecided")]
    [InlineData(Verified + ", grpc: { verify_incoming: true } } }", "", null)]
    [InlineData(Verified + " }, ports: { grpc_tls: -1 } }", "", null)]
    [InlineData(Verified + " } }\nacl: true", "", null)]
    [InlineData(Verified + " } }\nfirewall: nftables", "", null)]
    [InlineData(Verified + " } }\nfirewall: ufw", "", "acl-undecided")]
    [InlineData($"gossip: true\ntls: true\n{PlainGrpc}", "", "acl-undecided")]
    [InlineData(Secure + PlainGrpc, "", "api-unencrypted")]
    [InlineData(Secure + PlainGrpc, "consul: { version: 1.12.9 }", "api-unencrypted")]
    [InlineData($"{Secure}{PlainGrpc}firewall: nftables", "", null)]
    [InlineData($"gossip: true\ntls: true\nacl: {{ default_policy: allow }}\n{PlainGrpc}", "", null)]
    [InlineData($"{Plain}acl: true\n{PlainGrpc}", "", null)]
    [InlineData($"{Secure}agent: {{ ports: {{ grpc: 8502 }}, addresses: {{ grpc: 169.254.1.1 }} }}", "", null)]
    [InlineData("firewall: ufw", "", "acl-undecided")]
    [InlineData("firewall: firewalld", "", "acl-undecided")]
    [InlineData("firewall: ufw\nacl: false", "", null)]
    [InlineData("firewall: ufw\ngossip: true\ntls: true", "", null)]
    [InlineData($"firewall: ufw\ngossip: true\ntls: true\n{OpenApi}", "", "acl-undecided")]
    [InlineData($"{Secure}{OpenApi}firewall: ufw", "", null)]
    [InlineData($"{Secure}{PlainGrpc}firewall: firewalld", "", null)]
    [InlineData($"{Secure}firewall: firewalld\nui: {{ allow: [10.9.0.0/16] }}", "", null)]
    [InlineData(
        "acl: false\nfirewall: ufw\nagent: { client_addr: 0.0.0.0, enable_script_checks: true }",
        "",
        "remote-script-checks"
    )]
    public void an_open_port_needs_a_decision(string top, string datacenter, string? error) =>
        Assert.Equal(error is null ? [] : [error], ListErrors(Write(top, datacenter)));

    [Theory]
    [InlineData("allow: [10.9.0.0/16]", "listeners: { servers: [https] }", true)]
    [InlineData("auth_basic_user_file: /etc/users", "listeners: { servers: [https] }", true)]
    [InlineData("deny_paths: [/v1/agent/]", "listeners: { servers: [https] }", true)]
    [InlineData("allow: [10.9.0.0/16]", "listeners: { servers: [https] }, firewall: nftables", true)]
    [InlineData(
        "allow: [10.9.0.0/16]",
        "listeners: { servers: [https] }, firewall: { tool: nftables, allow: { https: [any] } }",
        false
    )]
    [InlineData("allow: [10.9.0.0/16]", "zone: null", false)]
    [InlineData("listen: 443", "listeners: { servers: [https] }", false)]
    public void a_listener_does_not_get_around_a_site(string site, string balancer, bool isRefused)
    {
        var inventory = Write(
            $"{Secure}ui: true",
            WriteBalancer($"site: {{ {Site}, {site} }}, {balancer}"),
            servers: "firewall: nftables,"
        );
        Assert.Equal(isRefused ? ["restriction-bypassed"] : [], ListErrors(inventory));
    }

    [Theory]
    [InlineData("listeners: { servers: [https] }")]
    [InlineData($"site: {{ {Site} }}")]
    public void a_load_balancer_does_not_get_around_ui_allow(string balancer)
    {
        var inventory = Write($"{Secure}firewall: nftables\nui: {{ allow: [10.9.0.0/16] }}", WriteBalancer(balancer));
        Assert.Equal(["restriction-bypassed"], ListErrors(inventory));
    }

    [Theory]
    [InlineData("prometheus: true", "", "restriction-bypassed")]
    [InlineData("ui: true", "", "restriction-bypassed")]
    [InlineData("prometheus: { scrape_agents: true, address: 10.0.9.1 }", "firewall: nftables,", null)]
    [InlineData("ui: true", "agent: { addresses: { https: 0.0.0.0 } },", null)]
    public void a_port_that_a_default_opens_does_not_get_around_a_site(string top, string servers, string? error)
    {
        var inventory = Write(Secure + top, servers: $"{servers} site: {{ {Site}, allow: [10.9.0.0/16] }},");
        Assert.Equal(error is null ? [] : [error], ListErrors(inventory));
    }

    [Theory]
    [InlineData("", "api-unencrypted")]
    [InlineData("allow: [127.0.0.1],", null)]
    [InlineData("ssl_certificate: /etc/c.pem, ssl_certificate_key: /etc/c.key,", null)]
    public void a_password_needs_tls(string keys, string? error)
    {
        var site = $"site: {{ {keys} server_name: c.example.org, auth_basic_user_file: /etc/users }},";
        Assert.Equal(error is null ? [] : [error], ListErrors(Write("acl: false", servers: site)));
    }

    [Fact]
    public void each_port_of_consul_has_a_path_or_a_reason() =>
        Assert.Equal(
            AgentKeys.Instance.Find("ports")!.Children.Select(key => key.Name).Order(),
            AccessPathFinder.Ports.Concat(AccessPathFinder.LeftOut.Keys).Order()
        );

    [Theory]
    [InlineData("ca_file: /etc/ca.pem", true)]
    [InlineData(OwnFiles, true)]
    [InlineData($"{OwnFiles}, verify_outgoing: true", true)]
    [InlineData($"{OwnFiles}, verify_outgoing: false", true)]
    [InlineData($"{OwnFiles}, verify_outgoing: true, verify_incoming: false", false)]
    [InlineData($"{OwnFiles}, verify_outgoing: true, verify_incoming: true", false)]
    public void only_a_written_value_leaves_the_rpc_port_open(string keys, bool isUndecided)
    {
        var top = $"gossip: true\nacl: true\nagent: {{ tls: {{ defaults: {{ {keys} }} }} }}\n";
        Assert.Equal(isUndecided, ListErrors(Write(top)).Contains("acl-undecided"));
    }

    [Theory]
    [InlineData("ca_file: /etc/ca.pem")]
    [InlineData(OwnFiles)]
    [InlineData($"{OwnFiles}, verify_outgoing: true")]
    public void the_first_advice_for_your_certificates_closes_the_rpc_port(string keys)
    {
        var top = $"gossip: true\nacl: true\nagent: {{ tls: {{ defaults: {{ {keys} }} }} }}\n";
        var help = Inputs.CompileExactly(Write(top)).Findings.Single(f => f.Rule == "certificates-undecided").Help!;
        var after = Inputs.CompileExactly(Write(top + help.Split('`')[1]));

        Assert.Matches("verify: none }` changes no setting, but lets anyone who can reach a server act as", help);
        Assert.DoesNotContain(after.Findings, finding => finding.Severity == Severity.Error);
        Assert.Empty(after.Topology.Effects.Exposures);
    }

    [Theory]
    [InlineData("verify_incoming: true, verify_outgoing: true, cert_file: /etc/h.pem, key_file: /etc/h.key")]
    [InlineData("verify_outgoing: true, cert_file: /etc/h.pem, key_file: /etc/h.key")]
    public void keeping_your_certificates_changes_no_setting(string keys)
    {
        var top = $"gossip: true\nacl: true\nagent: {{ tls: {{ defaults: {{ ca_path: /etc/cas, {keys} }} }} }}\n";
        var before = Inputs.CompileExactly(Write(top));
        var help = before.Findings.Single(f => f.Rule == "certificates-undecided").Help!;
        var after = Inputs.CompileExactly(Write(top + Regex.Match(help, "`([^`]*)` changes no").Groups[1]));

        Assert.DoesNotContain(after.Findings, finding => finding.Severity == Severity.Error);
        Assert.True(ValueComparison.AreEqual(before.Topology.Agents[0].Config, after.Topology.Agents[0].Config));
    }

    [Fact]
    public void one_error_lists_all_missing_lines()
    {
        var findings = Inputs.CompileExactly(Write("agent: { acl: { enabled: true } }")).Findings;
        var help = Assert.Single(findings, finding => finding.Severity == Severity.Error).Help;
        Assert.Matches("`agent.acl.default_policy`.*`gossip: true` and `tls: true`.*`gossip: false` and `tls: f", help);
    }

    [Fact]
    public void a_site_reaches_the_servers_without_a_listener()
    {
        var balancer = WriteBalancer($"site: {{ {Site}, allow: [10.9.0.0/16] }}");
        var compilation = Inputs.CompileExactly(Write($"{Secure}firewall: nftables\nui: true", balancer));

        Assert.Empty(compilation.Findings.Select(Inputs.Show));
        Assert.Equal(
            [("port 8501 of s1", Audience.Members), ("the site on lb1", Audience.Listed)],
            from path in compilation.Topology.Effects.AccessPaths
            where path is { IsApi: true, Agent.Name: "s1" }
            select (path.Describe(), path.Audience)
        );
        var files = Inputs.Built(compilation).Files.Where(file => file.Path.Contains("lb1/", StringComparison.Ordinal));
        Assert.DoesNotContain(files, file => Regex.IsMatch(file.Text, "listen .*8501"));
        Assert.Contains(files, file => file.Text.Contains("server 10.0.0.3:8501", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "acl: false")]
    [InlineData("deploy: { vendor: true }", "acl: false")]
    [InlineData("acl: true", Plain)]
    [InlineData("acl: true\ndeploy: { vendor: true }", Plain)]
    public void the_missing_line_is_no_change(string old, string next)
    {
        using var scratch = new ScratchDirectory();
        var before = scratch.WriteExactly("old/prod.yml", Write(old));
        var after = scratch.WriteExactly("prod.yml", Write($"{old}\n{next}"));

        Assert.Equal(1, Tool.Run("lint", before).ExitCode);
        var plan = Tool.Run("plan", before, after, "--detailed-exitcode");
        Assert.Equal((0, "No change."), (plan.ExitCode, plan.Out.Split('\n')[0]));
        Assert.DoesNotContain("error", plan.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_change_from_deny_to_allow_is_blocked() =>
        Assert.Equal(
            Verdict.Blocked,
            RiskPage.Plan(Write("acl: true"), Write("acl: { default_policy: allow }")).Verdict
        );

    [Theory]
    [InlineData("2019-12-31", 0)]
    [InlineData("2020-02-01", 1)]
    public void an_acceptance_expires_by_the_clock(string today, int exitCode)
    {
        using var scratch = new ScratchDirectory();
        const string Risks = "risks: [{ accept: protection-removed, reason: a test, until: 2020-01-31 }]\n";
        var before = scratch.Write("old/prod.yml", Write(Risks + "acl: true"));
        var after = scratch.Write("prod.yml", Write(Risks + "acl: { default_policy: allow }"));

        var clock = new StoppedClock(DateTimeOffset.Parse(today + "T12:00Z", CultureInfo.InvariantCulture));
        Assert.Equal(exitCode, Tool.RunIn([], ["plan", before, after], clock).ExitCode);
    }

    private static string WriteBalancer(string keys) =>
        $"load_balancers: {{ {keys}, hosts: {{ lb1: {{ address: 10.0.0.11 }} }} }}";

    private static string Write(string top, string datacenter = "", string servers = "") =>
        $$"""
        consul: { version: {{ConsulVersion.Recommended}} }
        {{top}}
        datacenters:
          dc1:
            {{datacenter}}
            servers: { {{servers}} hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
        """;

    private static IEnumerable<string> ListErrors(string inventory) =>
        Inputs.CompileExactly(inventory).Findings.Where(f => f.Severity == Severity.Error).Select(f => f.Rule);

    private sealed class StoppedClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
