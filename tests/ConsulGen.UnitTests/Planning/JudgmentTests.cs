namespace ConsulGen.Tests.Planning;

/// <summary>The first word of a plan is "Safe" only for what it has judged.</summary>
public sealed class JudgmentTests
{
    private const string OwnFile = "files: { x: { dest: /etc/consul.d/zz.hcl, text: 'ui = true' } }";
    private const string OneServer = "servers: { hosts: { server2: null, server3: null } }";
    private const string Acceptance = "risks: [{ accept: failure-tolerance-lowered, reason: a test }]";

    private const string Upstreams =
        "services:\n api:\n  port: 90\n  connect:\n   sidecar_service:\n    proxy:\n     upstreams: ";

    private const string Permissions =
        "config_entries:\n- { kind: service-defaults, name: web, protocol: http }\n"
        + "- kind: service-intentions\n  name: web\n  sources:\n  - name: api\n    permissions:\n"
        + "    - action: allow\n      http:\n        path_prefix: ";

    private static readonly Compilation Running = SecuredCluster.Compile();

    [Theory]
    [InlineData("clients: { hosts: { web5: { address: 10.0.1.5 } } }")]
    [InlineData("clients: { hosts: { web4: null } }")]
    [InlineData("clients: { services: { api.v2: { name: api, port: 90, check: { tcp: 'db:90', interval: 5s } } } }")]
    [InlineData("clients: { services: { web: { tags: [blue] } } }")]
    [InlineData("clients: { services: { web: { port: 8081, checks: [{ tcp: 'localhost:8081', interval: 5s }] } } }")]
    [InlineData("acl: { api_tokens: { ci: { policies: [app] } } }")]
    [InlineData("agent: { log_level: debug, dns_config: { service_ttl: { '*': 5s } } }")]
    [InlineData("systemd: { Service: { LimitNOFILE: 131072 } }")]
    [InlineData("nginx: { proxy_connect_timeout: 3s }")]
    [InlineData("prometheus: { jobs: { a: { tags: [a] } } }\nservices: { exporter: { port: 9100, tags: [a] } }")]
    [InlineData("prometheus: { global: { external_labels: { env: prod } } }")]
    [InlineData("header: Ours")]
    [InlineData("kv: { app/color: blue }")]
    public void an_everyday_change_is_safe(string edit)
    {
        var plan = Plan(edit);
        Assert.True(PlanText.IsRoutine(plan), Print(plan));
        Assert.StartsWith("Safe: ", Print(plan), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("systemd: { Service: { User: nobody } }", "- User=consul\n  + User=nobody")]
    [InlineData("systemd: { Service: { RestartSec: 2m } }", "+ RestartSec=2m")]
    [InlineData("templates: { consul.service: consul.service.liquid }", "+ # our line")]
    [InlineData("templates: { bind-address.socket: bind-address.socket.liquid }", "+ # our line")]
    [InlineData("templates: { alerts.yml: alerts.yml.liquid }", "? templates.alerts.yml")]
    [InlineData("prometheus: { global: { sample_limit: 5000 } }", "? prometheus.global.sample_limit")]
    [InlineData(
        "prometheus: { jobs: { a: { tags: [a], relabel_configs: [{ action: keep }] } } }\n"
            + "services: { a: { tags: [a] } }",
        "a.relabel_configs"
    )]
    [InlineData("consul: { binary: /opt/bin/consul }", "? consul.binary")]
    [InlineData("nginx: { proxy_upload_rate: 1k }", "proxy_upload_rate 1k;")]
    [InlineData("files: { x: { dest: /etc/cron.d/x, text: hello } }", ":/etc/cron.d/x\n  + hello")]
    [InlineData("agent: { gossip_lan: { probe_timeout: 400ms } }", "? gossip_lan.probe_timeout")]
    [InlineData("clients: { hosts: { db1: { address: 10.0.2.1, systemd: { Service: { User: x } } } } }", "+ User=x")]
    [InlineData("clients: { services: { web: { address: 10.9.9.9 } } }", "? services.web.address")]
    [InlineData("acl: { api_tokens: { app: null } }", "? token app")]
    [InlineData("deploy: { api: 'https://example.org' }", "? deploy.api")]
    [InlineData("consul: { version: NEXT_PATCH }\nagent: { mcp_gateway: true }", "? a key or value of a newer Consul")]
    [InlineData(OwnFile + "\nlint: { ignore: { custom-file-configures-agent: ours } }", "? the ignored rule custom")]
    public void what_no_rule_judges_is_not_checked(string edit, string shown)
    {
        var plan = Plan(FutureRelease.Fill(edit));
        Assert.StartsWith("Not checked: ", PlanText.Sentence(plan), StringComparison.Ordinal);
        Assert.Contains(shown, Print(plan), StringComparison.Ordinal);
        Assert.Equal("not-checked", $"{PlanJson.Create(plan)["verdict"]}");

        using var preview = new StringWriter { NewLine = "\n" };
        new PlanTextFormat(color: false, preview).WritePreview(plan, [], []);
        Assert.Contains(shown, preview.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("firewall: null", "port-exposed")]
    [InlineData("firewall: { allow: { https: any } }", "port-exposed")]
    [InlineData("firewall: { allow: { dns: [0.0.0.0/1] } }", "port-exposed")]
    [InlineData("clients: { hosts: { db1: { address: 10.0.2.1, firewall: null } } }", "port-exposed")]
    [InlineData("acl: { down_policy: allow }", "protection-removed")]
    [InlineData("consul: { sandbox: false }", "protection-removed")]
    [InlineData("servers: { backup: false }", "protection-removed")]
    [InlineData("prometheus: { alerts: false }", "monitoring-removed")]
    [InlineData("clients: { services: { web: { checks: null } } }", "protection-removed")]
    [InlineData("clients: { hosts: { db1: { address: 10.0.2.1, consul: { user: root } } } }", "protection-removed")]
    [InlineData("acl: { anonymous: { policies: [app] } }", "rights-widened")]
    [InlineData("acl: { api_tokens: { app: { policies: [global-management] } } }", "rights-widened")]
    [InlineData("clients: { hosts: { web2: null, web3: null, web4: null } }", "service-capacity-lost")]
    public void less_protection_is_a_warning(string edit, string risk)
    {
        var plan = Plan(edit);
        Assert.Contains($"warning {risk}", Print(plan), StringComparison.Ordinal);
        Assert.Equal(Severity.Warning, plan.HighestSeverity);
        Assert.Equal("warning", $"{PlanJson.Create(plan)["verdict"]}");
        Assert.False(PlanText.IsRoutine(Plan(edit, $"risks: [{{ accept: {risk}, reason: a test }}]")));
    }

    [Theory]
    [InlineData("acl: { anonymous: { policies: [global-management] } }", "`acl.api_tokens`")]
    [InlineData("acl: { roles: { r: { policies: [global-management] } }, anonymous: { roles: [r] } }", "write ACLs")]
    [InlineData("systemd: { Service: { ExecStart: consul agent -data-dir=/srv/x } }", "`agent.data_dir`")]
    [InlineData("systemd: { Service: { ExecStart: sh -c 'consul agent --bind 10.0.0.1' } }", "`agent.bind_addr`")]
    [InlineData("systemd: { Service: { ExecStart: consul agent -config-file /srv/x.hcl } }", "`-config-file`")]
    [InlineData("systemd: { Service: { PrivateNetwork: yes } }", "error override-breaks-agent")]
    [InlineData("datacenters: { dc1: { load_balancers: { listeners: { servers: [rpc] } } } }", "mean `server`?")]
    [InlineData("consul: { version: NEXT_PATCH }\nagent: { log_levle: debug }", "Did you mean `log_level`?")]
    [InlineData(OwnFile, "Move its settings to `agent`")]
    public void what_bypasses_the_rules_is_blocked(string edit, string shown)
    {
        var text = Print(Plan(FutureRelease.Fill(edit)));
        Assert.StartsWith("Blocked", text, StringComparison.Ordinal);
        Assert.Contains(shown, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "clients: { services: { web: { port: 808 } } }")]
    [InlineData("", "servers: { backup: { dir: /dev/shm/backup } }")]
    [InlineData("", "acl: { api_tokens: { metrics: { policies: [global-management] } } }")]
    [InlineData("", "config_entries: [{ kind: service-defaults, name: web, protocol: http }]")]
    [InlineData("kv: { counter: { value: 0, once: true } }", "kv: { counter: { once: false } }")]
    [InlineData("firewall: { allow: { dns: [10.8.0.0/24] } }", "firewall: { allow: null }")]
    [InlineData("clients: { apps: { shop: { user: shop } } }", "clients: { apps: null }")]
    [InlineData(Upstreams + "[{ destination_name: web, local_bind_port: 9191 }]", Upstreams + "null")]
    [InlineData(
        Upstreams + "null",
        Upstreams + "[{ destination_name: web, local_bind_port: 9191, local_bind_address: 0.0.0.0 }]"
    )]
    [InlineData("", "datacenters: { dc1: { networks: [10.0.0.0/16, 198.51.100.0/24] } }")]
    [InlineData("", "prometheus: { address: 198.51.100.1 }")]
    [InlineData("", "firewall: { allow: { dns: [192.168.0.0/15] } }")]
    [InlineData("", "servers: { services: { web: { port: 81, check: { tcp: 'localhost:81', interval: 5s } } } }")]
    [InlineData("", "servers: { hosts: { server1: { ansible_name: other } } }")]
    [InlineData("", "systemd: { Unit: { Wants: other.target } }")]
    [InlineData("", "agent: { pid_file: /opt/consul/other }")]
    [InlineData("", "acl: { policies: { app: { key_prefix: { app/db: deny } } } }")]
    [InlineData("", "acl: { policies: { app: { service: { web: { policy: write, intentions: write } } } } }")]
    [InlineData("agent: { recursors: [10.0.0.53] }", "agent: { recursors: [198.51.100.1] }")]
    [InlineData("kv: { app/db: db1 }", "kv: { app/db: '' }")]
    [InlineData(Permissions + "/admin", Permissions + "/")]
    public void a_change_of_what_others_depend_on_is_not_plainly_safe(string before, string after)
    {
        var plan = Planner.CreatePlan(SecuredCluster.Compile(before), SecuredCluster.Compile(before, after))!;
        // A warning of lint could be about something else.
        Assert.True((plan with { NewWarnings = [] }).HighestSeverity == Severity.Warning, Print(plan));
    }

    [Fact]
    public void removing_a_deny_rule_gives_the_anonymous_token_rights()
    {
        const string Denied =
            "acl: { policies: { no: { key_prefix: { app/keys/: deny } } }, anonymous: { policies: [app, 'no'] } }";
        var old = SecuredCluster.Compile(Denied);
        var next = SecuredCluster.Compile(Denied, "acl: { anonymous: { policies: [app] } }");

        Assert.Contains(Planner.CreatePlan(old, next)!.Risks, risk => risk.Rule == "rights-widened");
        Assert.DoesNotContain(Planner.CreatePlan(next, old)!.Risks, risk => risk.Rule == "rights-widened");
    }

    [Fact]
    public void a_new_host_with_the_overrides_of_its_group_is_safe()
    {
        const string Override = "systemd: { Service: { Environment: 'NODE=${name}' } }";
        var next = SecuredCluster.Compile(Override, "clients: { hosts: { web5: { address: 10.0.1.5 } } }");
        var plan = Planner.CreatePlan(SecuredCluster.Compile(Override), next)!;
        Assert.StartsWith("Safe: ", Print(plan), StringComparison.Ordinal);
    }

    [Fact]
    public void changed_lines_hide_secrets()
    {
        const string Ignore = "lint: { ignore: { plaintext-secret: a test } }";
        var text = Print(Plan("systemd: { Service: { Environment: 'VAULT_TOKEN=hun%ter2000' } }", Ignore));
        Assert.Contains("+ Environment=", text, StringComparison.Ordinal);
        Assert.DoesNotContain("ter2000", text, StringComparison.Ordinal);
    }

    [Fact]
    public void changed_lines_show_a_moved_line_beside_an_edited_one()
    {
        var old = SecuredCluster.Compile("""files: { x: { dest: /etc/x, text: "a\nb\ndeny\nold" } }""");
        var next = SecuredCluster.Compile("""files: { x: { dest: /etc/x, text: "deny\na\nb\nnew" } }""");
        var text = Print(Planner.CreatePlan(old, next)!);
        Assert.Contains("/etc/x\n  + deny\n  - deny\n  - old\n  + new\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void changed_lines_leave_out_a_private_file()
    {
        var text = Print(Plan("files: { x: { dest: /etc/x, mode: '0600', text: sesame } }"));
        Assert.StartsWith("Not checked", text, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("risks: []", Acceptance, false)]
    [InlineData(Acceptance, Acceptance, true)]
    [InlineData(Acceptance, "risks: [{ accept: failure-tolerance-lowered, reason: another test }]", false)]
    [InlineData("risks: [{ accept: failure-tolerance-lowered, reason: a, until: 2027-01-31 }]", "", false)]
    public void an_acceptance_without_a_date_covers_only_its_own_change(string before, string after, bool isBlocked)
    {
        var old = SecuredCluster.Compile(before);
        var next = SecuredCluster.Compile(before, after, OneServer);
        var deployed = next.CompileDeployed(old.Source.Text);

        Assert.Equal(isBlocked, Planner.CreatePlan(old, next)!.Verdict == Verdict.Blocked);
        Assert.Equal(isBlocked, Planner.CreatePlan(deployed, next)!.Verdict == Verdict.Blocked);
    }

    [Fact]
    public void an_older_client_rejects_a_key_whatever_the_servers_run()
    {
        var inventory = SecuredCluster.Compile(
            FutureRelease.Fill("servers: { consul: { version: NEXT_PATCH } }"),
            "clients: { services: { web: { mcp_gateway: true } } }"
        );
        Assert.Contains(inventory.Findings, f => f is { Rule: "unknown-agent-key", Severity: Severity.Error });
    }

    [Fact]
    public void the_first_inventory_of_an_imported_cluster_takes_it_over()
    {
        var text = Print(Planner.CreatePlan(null, SecuredCluster.Compile("imported: true"))!);
        Assert.Contains("takeover", text, StringComparison.Ordinal);
        Assert.DoesNotMatch("new.cluster|new server", text);
    }

    [Fact]
    public void what_was_not_checked_fails_only_with_fail_on_warning()
    {
        const string Old = "consul: { version: 2.1.0 }\n"
            + "datacenters: { dc1: { servers: { hosts: { 's[1:3]': { address: '10.0.0.[1:3]' } } } } }\n";
        using var directory = new ScratchDirectory();
        directory.Write("old.yml", Old);
        directory.Write("safe.yml", Old + "agent: { log_level: debug }");
        directory.Write("new.yml", Old + "systemd: { Service: { User: nobody } }");

        Assert.Equal(0, Tool.Run("plan", directory["old.yml"], directory["new.yml"]).ExitCode);
        Assert.Equal(1, Tool.Run("plan", directory["old.yml"], directory["new.yml"], "--fail-on", "warning").ExitCode);
        Assert.Equal(0, Tool.Run("plan", directory["old.yml"], directory["safe.yml"], "--fail-on", "warning").ExitCode);
    }

    private static ChangePlan Plan(params string[] edits) =>
        Planner.CreatePlan(Running, SecuredCluster.Compile(edits))!;

    private static string Print(ChangePlan plan)
    {
        using var output = new StringWriter { NewLine = "\n" };
        new PlanTextFormat(color: false, output).Write(plan);
        return output.ToString();
    }
}
