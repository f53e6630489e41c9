namespace ConsulGen.Tests.Planning;

/// <summary>Cases that the risks' pages don't show.</summary>
public sealed class UpgradeRiskTests
{
    private const string Servers =
        "{ node1: { address: 10.0.0.1 }, node2: { address: 10.0.0.2 }, node3: { address: 10.0.0.3 } }";

    [Fact]
    public void the_hops_say_what_this_inventory_has_to_change_on_each()
    {
        var risk = Only(
            "upgrade-skips-versions",
            Inventory(
                "1.8.4",
                agent: "raft_protocol: 2, acl_datacenter: dc1, acl_default_policy: deny, ports: { https: 8501, grpc: "
                    + "8502 }, ca_file: /c, cert_file: /c, key_file: /k"
            ),
            Inventory("1.14.11")
        );

        Assert.Equal(Severity.Error, risk.Severity);
        Assert.Contains(
            "1.8.4 -> 1.8.19 -> 1.10.12 -> 1.12.9 -> 1.14.11.",
            risk.Message,
            StringComparison.Ordinal
        );
        var (lead, steps) = HelpSteps.Split(risk.Help);
        Assert.Equal("Use one change per release on this path, servers before clients.", lead);
        var byHop = steps.Select(step => step["For the upgrade to ".Length..]).GroupBy(step => step.Split(": ")[0]);
        Assert.Equal(["1.10.12", "1.12.9", "1.14.11"], byHop.Select(hop => hop.Key));
        string[] hops = [lead, .. byHop.Select(hop => string.Join(' ', hop))];
        Assert.Matches(@"^1\.10\.12: Consul 1\.9\.0 and later support .*\. Set `raft_protocol: 3`", hops[1]);
        Assert.Contains("Run `consul acl token list`", hops[2], StringComparison.Ordinal);
        Assert.Contains("`acl_default_policy` with `acl.default_policy`", hops[2], StringComparison.Ordinal);
        Assert.Matches(@"Move [^.]*`cert_file`[^.]* into `tls\.defaults`", hops[2]);
        Assert.Contains("Set `ports.grpc_tls`", hops[3], StringComparison.Ordinal);
    }

    [Fact]
    public void a_removed_key_has_to_go_on_the_way() =>
        Assert.Contains(
            " For the upgrade to 1.13.9: Remove `telemetry.disable_compat_1.9`.",
            Only(
                "upgrade-skips-versions",
                Inventory("1.11.11", agent: "telemetry: { disable_compat_1.9: true }"),
                Inventory("1.16.6")
            ).Help,
            StringComparison.Ordinal
        );

    [Fact]
    public void a_server_that_stays_behind_its_clients_is_a_warning()
    {
        var risk = Only("upgrade-order", Inventory("1.18.2", client: "1.18.2"), Inventory("1.18.2", client: "1.20.1"));

        Assert.Equal(Severity.Warning, risk.Severity);
        Assert.Contains("unhealthy instances", risk.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void an_inventory_without_a_version_has_deployed_the_default_one() =>
        Assert.Equal(Severity.Error, Only("version-downgraded", Inventory(null), Inventory("1.8.4")).Severity);

    [Theory]
    [InlineData("1.8.19", "1.8.4")]
    [InlineData("1.9.0", "1.8.19")]
    public void every_downgrade_of_servers_is_blocked(string old, string next) =>
        Assert.Equal(Severity.Error, Only("version-downgraded", Inventory(old), Inventory(next)).Severity);

    [Fact]
    public void downgraded_clients_get_a_warning() =>
        Assert.Equal(
            Severity.Warning,
            Only(
                "version-downgraded",
                Inventory("1.10.11", client: "1.10.11"),
                Inventory("1.10.11", client: "1.8.4")
            ).Severity
        );

    [Theory]
    [InlineData("agent: { license_path: /l }", 0)]
    [InlineData("systemd: { Service: { EnvironmentFile: /etc/consul.env } }", 0)]
    [InlineData("systemd: { Service: { Environment: [CONSUL_LICENSE_PATH=/l] } }", 0)]
    [InlineData("systemd: { Service: { Environment: GOMAXPROCS=2 } }", 1)]
    [InlineData("agent: { log_level: INFO }", 1)]
    public void an_enterprise_license_has_to_be_there_before_1_10(string keys, int risks) =>
        Assert.Equal(
            risks,
            RiskPage
                .Plan(Inventory("1.9.17+ent") + keys, Inventory("1.10.12+ent"))
                .Risks.Count(d => d is { Rule: "upgrade-unprepared", Severity: Severity.Warning })
        );

    [Theory]
    [InlineData("1.22.7+ent", "2.0.4+ent", 1)]
    [InlineData("1.22.7", "2.0.4", 0)]
    [InlineData("2.0.0+ent", "2.0.4+ent", 0)]
    public void an_ibm_license_is_required_before_2_0(string old, string next, int risks) =>
        Assert.Equal(
            risks,
            RiskPage
                .Plan(Inventory(old, agent: "license_path: /l"), Inventory(next, agent: "license_path: /l"))
                .Risks.Count(d =>
                    d.Rule == "upgrade-unprepared"
                    && (d.Message + d.Help).Contains("1.21.7+ent", StringComparison.Ordinal)
                )
        );

    [Theory]
    [InlineData("1.9.17", "1.10.12", "envoy.api.v2.Listener", "envoy.config.listener.v3.Listener", "version 3")]
    [InlineData("1.14.11", "1.15.11", "lambda/enabled", "lambda/other", "Lambda")]
    [InlineData("1.15.11", "1.16.7", "destination_peer", "datacenter", "name the peer")]
    [InlineData("2.0.4", "2.1.0", "transparent", "direct", "nftables")]
    [InlineData("2.0.4", "2.1.0", "enabled: true", "enabled: false", "serve HTTPS")]
    public void changes_of_the_mesh_need_a_preparation(string old, string next, string used, string other, string text)
    {
        const string keys = """
            services:
              web:
                port: 80
                connect:
                  sidecar_service:
                    proxy:
                      mode: transparent
                      config: { envoy_public_listener_json: '{"@type": "type.googleapis.com/envoy.api.v2.Listener"}' }
                      upstreams: [{ destination_name: db, destination_peer: east, local_bind_port: 9000 }]
            config_entries:
              - kind: service-defaults
                name: web
                meta: { serverless.consul.hashicorp.com/v1alpha1/lambda/enabled: "true" }
                upstream_config: { overrides: [{ name: db, connect_timeout_ms: 900 }] }
              - kind: api-gateway
                name: in
                tls: { enabled: true }
                listeners: [{ name: a, port: 81, protocol: http }]
            """;
        Assert.True(IsReported(keys));
        Assert.False(IsReported(keys.Replace(used, other, StringComparison.Ordinal)));

        bool IsReported(string mesh) =>
            RiskPage
                .Plan(Inventory(old) + mesh, Inventory(next) + mesh)
                .Risks.Any(d => d.Rule == "upgrade-unprepared" && d.Message.Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("services: { web: { port: 80, connect: { sidecar_service: {} } } }", true)]
    [InlineData("services: { web: { port: 80 } }", false)]
    public void proxies_close_their_connections_once_for_2_1(string keys, bool isReported) =>
        Assert.Equal(
            isReported,
            RiskPage
                .Plan(Inventory("2.0.4") + keys, Inventory("2.1.0") + keys)
                .Risks.Any(d => d.Message.Contains("close their established connections", StringComparison.Ordinal))
        );

    [Theory]
    [InlineData("2.0.0", "2.0.1", "x-forwarded-client-cert", Severity.Info)]
    [InlineData("2.0.2", "2.0.3", "512 KiB", Severity.Info)]
    [InlineData("2.0.3", "2.0.4", "raw JSON for Envoy.", Severity.Warning)]
    public void patches_of_2_0_have_notes(string old, string next, string text, Severity severity)
    {
        // Somebody else creates the tokens, so lint can't tell their rights.
        const string keys = """
            acl: { issue_tokens: false }
            services:
              web: { port: 80, connect: { sidecar_service: { proxy: { config: { envoy_tracing_json: x } } } } }
            """;
        var risks = RiskPage.Plan(Inventory(old) + keys, Inventory(next) + keys).Risks;
        Assert.Equal(severity, Assert.Single(risks, r => r.Message.Contains(text, StringComparison.Ordinal)).Severity);
    }

    [Theory]
    [InlineData("true", Verdict.Blocked)]
    [InlineData("{ grant_mesh_write: true }", Verdict.Safe)]
    public void the_upgrade_to_2_0_4_is_safe_if_it_grants_mesh_write(string acl, Verdict expected)
    {
        const string keys = """
            envoy: true
            services:
              web: { port: 80, connect: { sidecar_service: { proxy: { config: { envoy_tracing_json: x } } } } }
            """;
        var plan = RiskPage.Plan($"{Inventory("2.0.3")}acl: true\n{keys}", $"{Inventory("2.0.4")}acl: {acl}\n{keys}");
        Assert.Equal(expected, plan.Verdict);
    }

    [Theory]
    [InlineData("config_entries: [{ kind: service-defaults, name: api, protocol: http }]", Severity.Info)]
    [InlineData("", null)]
    public void jobs_of_nomad_may_run_an_envoy_that_gets_too_old(string entries, Severity? expected)
    {
        var keys = $"apps: {{ nomad-client: {{}} }}\n{entries}";
        var risks = RiskPage.Plan(Inventory("1.21.4") + keys, Inventory("1.22.7") + keys).Risks;
        Assert.Equal(expected, risks.SingleOrDefault(risk => risk.Rule == "envoy-too-old")?.Severity);
    }

    [Fact]
    public void the_upgrade_to_2_1_names_the_gate_for_the_routers_behind_a_gateway()
    {
        const string keys = """
            config_entries:
              - { kind: proxy-defaults, name: global, config: { protocol: http } }
              - { kind: api-gateway, name: in, listeners: [{ name: a, port: 81, protocol: http }] }
              - { kind: http-route, name: r, parents: [{ name: in }], rules: [{ services: [{ name: web }] }] }
              - { kind: service-router, name: web, routes: [{ destination: { service: other } }] }
            """;
        var risk = Only("upgrade-to-bad-release", Inventory("2.0.4") + keys, Inventory("2.1.1") + keys);
        Assert.Contains("`api-gateway-upstream-routing`", risk.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void only_a_vulnerability_that_the_upgrade_adds_is_a_risk()
    {
        const string acl = "acl: { enabled: true }";

        var risk = Only("upgrade-to-bad-release", Inventory("1.20.6", agent: acl), Inventory("1.21.4", agent: acl));

        Assert.Contains("CVE-2026-87106", risk.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void a_raft_db_stays_whatever_the_key_says() =>
        Assert.Equal(
            Severity.Warning,
            Only(
                "raft-store-changed",
                Inventory("1.18.2"),
                Inventory("1.18.2", agent: "raft_logstore: { backend: wal }")
            ).Severity
        );

    [Theory]
    [InlineData("/usr/local/bin/consul leave", true)]
    [InlineData("/bin/true", false)]
    public void a_unit_can_make_a_server_leave(string command, bool leaves) =>
        Assert.Equal(
            leaves,
            RiskPage
                .Plan(Inventory("1.8.4"), Inventory("1.8.4") + $"systemd: {{ Service: {{ ExecStop: {command} }} }}\n")
                .Risks.Any(d => d.Rule == "servers-leave-when-stopped")
        );

    [Fact]
    public void a_management_token_that_is_removed_stays_valid() =>
        Assert.Contains(
            "is removed from the configuration, but stays valid",
            Only(
                "management-token-changed",
                Inventory(
                    "1.10.11",
                    agent: "acl: { enabled: true, tokens: { master: 6f5bbd11-8f8b-4a41-a8d5-0a6e6f1c3c10 } }"
                ),
                Inventory("1.10.11", agent: "acl: { enabled: true }")
            ).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void a_renamed_datacenter_is_one_risk_and_each_agent_is_replaced_on_its_own_machine()
    {
        var old = Inventory("1.8.4", client: "1.8.4");
        var plan = RiskPage.Plan(old, old.Replace("dc1", "dc2", StringComparison.Ordinal));

        Assert.Equal(["datacenter-renamed"], plan.Risks.Select(risk => risk.Rule));
        Assert.Equal(plan.Change.Old.Agents.Length, plan.Change.Agents.Length);
        Assert.All(plan.Change.Agents, agent =>
        {
            Assert.Equal(HostUpdate.Replace, agent.Update);
            Assert.Equal(agent.Old?.MachineId, agent.New?.MachineId);
        });
    }

    [Theory]
    [InlineData("1.12.9", "grpc: 8502", "1.14.11", "grpc_tls: 8502", "from plaintext to TLS")]
    [InlineData("1.13.9", "grpc: 8502", "1.14.11", "grpc: 8502", "from TLS to plaintext")]
    public void a_grpc_port_that_switches_between_plaintext_and_tls_is_reported_in_both_directions(
        string oldVersion,
        string oldPorts,
        string newVersion,
        string newPorts,
        string direction
    )
    {
        const string Tls = "tls: { defaults: { ca_file: /c, cert_file: /c, key_file: /k } }";
        var risk = Only(
            "grpc-tls-changed",
            Inventory(oldVersion, agent: $"{Tls}, ports: {{ {oldPorts} }}"),
            Inventory(newVersion, agent: $"{Tls}, ports: {{ {newPorts} }}")
        );

        Assert.Contains(direction, risk.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void servers_clients_and_load_balancers_at_once_are_too_much()
    {
        static string With(string agent, int port) =>
            Inventory("1.8.4", agent, "1.8.4")
                .Replace(
                    "    clients:",
                    "    load_balancers: { hosts: { lb: { address: 10.0.2.1 } }, listeners: { servers: [http] "
                        + $"}}, agent: {{ ports: {{ http: {port} }} }} }}\n    clients:",
                    StringComparison.Ordinal
                );

        Assert.Contains(
            "load balancers",
            Only("unsafe-combination", With("log_level: INFO", 8500), With("enable_syslog: true", 80)).Message,
            StringComparison.Ordinal
        );
    }

    private static Risk Only(string rule, string old, string next) =>
        Assert.Single(RiskPage.Plan(old, next).Risks, d => d.Rule == rule);

    private static string Inventory(string? version, string? agent = null, string? client = null) =>
        (version is null ? "" : $"consul: {{ version: {version} }}\n")
        + (agent is null ? "" : $"agent: {{ {agent} }}\n")
        + $"datacenters:\n  dc1:\n    servers: {{ hosts: {Servers} }}\n"
        + (
            client is null
                ? ""
                : $"    clients: {{ consul: {{ version: {client} }}, hosts: {{ app1: {{ address: 10.0.1.1 }} }} }}\n"
        );
}
