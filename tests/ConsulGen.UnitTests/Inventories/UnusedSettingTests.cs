namespace ConsulGen.Tests.Inventories;

/// <summary>Settings whose effect depends on others. <see cref="KeyEffectTests"/> tries each key alone.</summary>
public sealed class UnusedSettingTests
{
    private const string Supervised = "consul: { service_manager: supervisor }\n";
    private const string Program = "hosts/dc1/c1/rootfs/etc/supervisor/conf.d/consul.conf";

    [Theory]
    [InlineData("systemd: { Service: { StandardOutput: null } }", "", true)]
    [InlineData("", "systemd: { Service: { StandardError: null } }", true)]
    [InlineData("systemd: { Service: { StandardOutput: 'null' } }", "", false)]
    [InlineData("systemd: { Service: { StandardInput: tty } }", "systemd: { Service: { StandardInput: null } }", false)]
    [InlineData("systemd: { Service: { Nice: null } }", "", false)]
    [InlineData(Supervised + "supervisor: { redirect_stderr: true }", "supervisor: { stderr_syslog: true }", true)]
    [InlineData(Supervised + "supervisor: { stderr_logfile: /var/log/consul.err }", "", false)]
    [InlineData("supervisor: { startsecs: 5 }", "consul: { service_manager: supervisor }", false)]
    [InlineData("port_sets: { a: { http: 18500 } }", "port_set: a", false)]
    [InlineData("port_sets: { a: { http: 18500 }, b: { http: 28500 } }", "port_set: a", true)]
    [InlineData("acl: { enabled: false, token_ttl: 1m }", "acl: { enabled: true }", false)]
    [InlineData("acl: true", "apps: { shop: { user: shop, policy: 'operator = \"read\"' } }", false)]
    [InlineData("prometheus: { ca_file: /etc/ca.pem, scrape_agents: true }\ntls: true", "", false)]
    [InlineData("deploy: { api: 'http://10.0.0.1:8500', allow_http: true }", "", false)]
    [InlineData("vars: { x: { https: 8501 } }\nprometheus: { ca_file: /c }", "agent: { ports: '${vars.x}' }", false)]
    [InlineData("vars: { x: supervisor }", "consul: { service_manager: '${vars.x}' }, systemd: { A: {} }", true)]
    [InlineData("vars: { x: { service_manager: supervisor, sandbox: true } }", "consul: '${vars.x}'", true)]
    [InlineData(Supervised + "vars: { x: null }", "systemd: '${vars.x}'", false)]
    public void a_setting_is_reported_only_if_nothing_uses_it(string top, string client, bool isReported) =>
        Assert.Equal(isReported, Inputs.Findings(Create(top, client)).Any(f => f.Rule == UnusedSettings.Rule));

    [Theory]
    [InlineData("", true)]
    [InlineData("supervisor: { stderr_logfile: /var/log/consul.err }", false)]
    public void a_log_of_errors_turns_the_redirection_off(string client, bool isRedirected) =>
        Assert.Equal(
            isRedirected,
            Inputs.Build(Create(Supervised, client)).Text(Program).Contains("redirect_stderr", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("2.0.0", "colour", "config-entry-key")]
    [InlineData("2.0.4", "colour", "config-entry-key")]
    [InlineData("1.21.4+ent", "colour", "unknown-entry-key")]
    [InlineData("2.1.1", "valeu", "config-entry-key")]
    [InlineData("2.0.4", "invert", "config-entry-key")]
    [InlineData("2.1.0", "invert", null)]
    public void each_unknown_key_of_an_entry_is_reported(string version, string key, string? rule)
    {
        var top = $$"""
            consul: { version: {{version}} }
            config_entries:
              - { kind: http-route, name: r, rules: [{ matches: [{ headers: [{ name: a, {{key}}: true }] }] }] }
            """;
        Assert.Equal(rule, Inputs.Findings(Create(top, "")).SingleOrDefault(f => f.Span.Text == key)?.Rule);
    }

    private static string Create(string top, string client) =>
        $$"""
        {{top}}
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { c1: { address: 10.0.1.1, {{client}} } } }
        """;
}
