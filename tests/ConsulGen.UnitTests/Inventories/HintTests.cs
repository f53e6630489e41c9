using System.Reflection;

namespace ConsulGen.Tests.Inventories;

/// <summary>A first guess gets one error, whose help leads to an inventory without errors.</summary>
public sealed class HintTests
{
    private const string Job = "agent: { client_addr: 0.0.0.0 }\nprometheus: { jobs: { a: { tags: [a], ";

    [Theory]
    [InlineData("systemd: { Nice: 1 }", "systemd: { Service: { ", "systemd: { Service: { Nice: 1 } }")]
    [InlineData("systemd: { Service: { Nice: { a: 1 } } }", "a single value", "systemd: { Service: { Nice: 1 } }")]
    [InlineData(
        "acl: { tokens: { shop: { policies: [billing] } } }",
        "`acl.api_tokens`",
        "acl: { api_tokens: { shop: { policies: [global-management] } } }"
    )]
    [InlineData(
        "acl: { policies: { shop: 'operator = \"read\"' } }",
        "key_prefix: { billing/: write } }, legacy: { file:",
        "acl: { policies: { shop: { operator: read } } }"
    )]
    [InlineData("consul: 2.1.0", "consul: { version:", "consul: { version: 2.1.0 }")]
    [InlineData("binary: /bin/consul", "Move it below `consul`.", "consul: { binary: /bin/consul }")]
    [InlineData("consul: { log_level: WARN }", "Move it below `agent`.", "agent: { log_level: WARN }")]
    [InlineData("consul: { gossip: true }", "Move it out of `consul`", "gossip: true")]
    [InlineData(
        "consul: { groups: [docker] }",
        "`systemd: { Service: { SupplementaryGroups: docker } }`",
        "systemd: { Service: { SupplementaryGroups: docker } }"
    )]
    [InlineData("consul: { uid: 850 }", "only if they are missing", "")]
    [InlineData("consul: { extra_args: [-a] }", "below `agent`", "agent: { disable_host_node_id: true }")]
    [InlineData("consul: { download_url: x }", "`--mirror URL`", "consul: { install: local }")]
    [InlineData("consul: { install: package }", "`external` for a package", "consul: { install: external }")]
    [InlineData("tls: { auto_encrypt: true }", "`tls: { clients: auto_encrypt }`", "tls: { clients: auto_encrypt }")]
    [InlineData("tls: { validity: 90d }", "last a year", "tls: true")]
    [InlineData(
        "agent: { client_addr: 0.0.0.0 }\nprometheus: { scrape_agents: true, alertmanagers: [], "
            + "alerts: { rules: { ConsulSlowCommit: { threshold: 250 } } } }",
        "`consulgen template alerts.yml`",
        ""
    )]
    [InlineData("backup: { at: '02:00' }", "`consulgen template backup.timer`", "backup: true")]
    [InlineData("backup: { retain: 3 }", "Did you mean `keep`?", "backup: { keep: 3 }")]
    [InlineData("consul_log_level: WARN", "`log_level`, and move it below `agent`", "agent: { log_level: WARN }")]
    [InlineData("consul_ports_dns: 8653", "`agent: { ports: { dns: … } }`", "agent: { ports: { dns: 8653 } }")]
    [InlineData("agent.log_level: WARN", "`agent: { log_level: … }`", "agent: { log_level: WARN }")]
    [InlineData("telemetry: {}", "Move it below `agent`.", "agent: { telemetry: { disable_hostname: true } }")]
    [InlineData("agent: { files: {} }", "Move it out of `agent`", "files: {}")]
    [InlineData("agent: { unit: agent }", "`consul: { unit: … }`", "consul: { unit: agent }")]
    [InlineData("agent: { user: agent }", "`consul: { user: … }`", "consul: { user: agent }")]
    [InlineData("groups: { web: {} }", "`servers` or `clients`", "")]
    [InlineData("queries: { web: { service: web } }", "`prepared_queries`", "prepared_queries: { a: { service: a } }")]
    [InlineData("format: json", "`consul: { config_format: json }`", "consul: { config_format: json }")]
    [InlineData("consul: { format: json }", "`config_format`", "consul: { config_format: json }")]
    [InlineData("site: { server_name: c, allow: 10.9.0.1 }", "below `servers`, `clients` or `load_balancers`", "")]
    [InlineData("encrypt: true", "`gossip: true`", "gossip: true")]
    [InlineData("iface: eth0", "`agent: { bind_addr:", """agent: { bind_addr: '{{ GetInterfaceIP "eth0" }}' }""")]
    [InlineData(
        "consul: { package: consul }",
        "`consul: { install: external, binary: /usr/bin/consul }`",
        "consul: { install: external, binary: /usr/bin/consul }"
    )]
    [InlineData("supervisor: { environment: { A: 2 } }", "`environment: {", "environment: { A: 2 }")]
    [InlineData("systemd: { Service: { Environment: { A: 2 } } }", "`environment: {", "environment: { A: 2 }")]
    [InlineData("agent: { data_dir: false }", "Remove it, or", "")]
    [InlineData("agent: { node_meta: { big: true } }", "in quotes", "agent: { node_meta: { big: 'true' } }")]
    [InlineData("acl: { api_tokens: { a: { rules: {} } } }", "`acl.policies`", "")]
    [InlineData("acl: true\nui: { port: 8443 }", "`agent: { ports: {", "agent: { ports: { http: 8443 } }")]
    [InlineData("services: { a: { port: 80, metrics_path: /m } }", "`prometheus.jobs.NAME`", "")]
    [InlineData("backup: { scrape_interval: 5s }", "a key of `prometheus`", "")]
    [InlineData("lint: { ignore: { service-removed: why } }", "accept: service-removed", "")]
    [InlineData("lint: { severity: { service-removed: info } }", "accept: service-removed", "")]
    [InlineData("wibble: 1", "`consulgen explain inventory`", "")]
    [InlineData(Job + "filter: x } } }", "`relabel_configs`", "")]
    [InlineData(Job + "node_meta: {} } } }", "__meta_consul_metadata_", "")]
    [InlineData(Job + "consul_sd_configs: [] } } }", "Move its `services`", "")]
    [InlineData(Job + "static_configs: [] } } }", "consul-own.scrape.yml", "")]
    [InlineData("prometheus: { rule_files: [a.yml] }", "consul-own.rules.yml", "")]
    [InlineData("prometheus: { alertmanagers: [{ consul_sd_configs: [{ server: a }] }] }", "fixed addresses", "")]
    [InlineData(Job + "wibble: 1 } } }", "explain prometheus.jobs.NAME`", "")]
    [InlineData(
        "gossip: true\nsecrets: { gossip_key: { file: files/gossip.key } }",
        "`command: [cat, FILE]`",
        "gossip: true\nsecrets: { gossip_key: { command: [cat, files/gossip.key] } }"
    )]
    [InlineData(
        "backup: { after: /bin/upload -q now }",
        "`after: [/bin/upload, \"-q\", now]`",
        "backup: { after: [/bin/upload, \"-q\", now] }"
    )]
    public void at_the_top(string guess, string help, string followed) =>
        Follow(Compile(top: guess), help, Compile(top: followed));

    [Theory]
    [InlineData("datacenter: dc2", "`datacenters: { dc2:", "")]
    [InlineData("server: false", "below `clients`", "")]
    [InlineData("consul_node_role: client", "below `clients`", "")]
    [InlineData("name: web", "node_name", "agent: { node_name: web }")]
    [InlineData("ansible_user: deploy", "`ssh: { user: … }`", "ssh: { user: deploy }")]
    [InlineData("bind_addr: 10.0.1.1", "Move it below `agent`.", "agent: { bind_addr: 10.0.1.1 }")]
    [InlineData("meta: { rack: a }", "node_meta", "agent: { node_meta: { rack: a } }")]
    [InlineData("tags: [a]", "`services: {", "services: { web: { port: 80, tags: [a] } }")]
    [InlineData("checks: []", "into its service", "services: { a: { port: 80, checks: [{ ttl: 5s }] } }")]
    [InlineData("loop: [a]", "Only a service", "services: { web: { loop: [a], port: 80 } }")]
    [InlineData("timeout: 5s", "To list the valid keys", "")]
    [InlineData("ansible_port: 2222", "`deploy.ansible_inventory`", "")]
    [InlineData("pool: {}", "can be a pool", "")]
    [InlineData("node_id: false", "Remove it, and Consul creates", "")]
    [InlineData("wibble: 1", "explain datacenters.NAME.clients.hosts.NAME`", "")]
    [InlineData("config_entries: []", "the top of the inventory", "")]
    [InlineData("site: { server_name: c, allow: 10.9.0.1, colour: red }", "`consulgen explain site`", "")]
    [InlineData("site: { server_name: c, allow: 10.9.0.1, add_header: A b }", "`include`", "")]
    [InlineData("groups: [web]", "`traits`", "")]
    [InlineData("lint: { ignore: { single-server: test } }", "`# consulgen:ignore RULE reason`", "")]
    [InlineData("firewall: { tool: nftables, allow: { 9100: any } }", "your own firewall", "firewall: nftables")]
    [InlineData("services: { a: { port: 1, tags-: [b] } }", "all others in `tags`", "services: { a: { port: 1 } }")]
    public void on_a_host(string guess, string help, string followed) =>
        Follow(Compile(host: guess), help, Compile(host: followed));

    [Theory]
    [InlineData("script: /bin/df -h /", "[/bin/df, \"-h\", /]")]
    [InlineData("args: /bin/df -h /", "[/bin/df, \"-h\", /]")]
    [InlineData("args: [/bin/df -h, /]", "[/bin/df, \"-h\", /]")]
    [InlineData("args: [df / | grep -q ext4]", "[/bin/sh, \"-c\", \"df / | grep -q ext4\"]")]
    [InlineData("args: [/usr/bin/python3 scripts/check.py]", "[/usr/bin/python3, scripts/check.py]")]
    [InlineData("args: [A=1 /bin/check]", "[/bin/sh, \"-c\", \"A=1 /bin/check\"]")]
    [InlineData("args: [curl -f http://localhost/]", "[curl, \"-f\", \"http://localhost/\"]")]
    public void a_command_line_is_split(string guess, string arguments)
    {
        var finding = Assert.Single(
            CompileCheck(guess).Findings, f => f.Help!.Contains("`args: ", StringComparison.Ordinal));

        Assert.EndsWith($"`args: {arguments}`.", finding.Help, StringComparison.Ordinal);
        Assert.Null(finding.Fix);
        Assert.Empty(CompileCheck("args: " + arguments).Findings);
    }

    [Fact]
    public void a_listener_for_an_own_service_leads_to_own_files()
    {
        var findings = Inputs.Findings(
            """
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                load_balancers: { listeners: { web: 80 }, hosts: { lb1: { address: 10.0.2.1 } } }
            """
        );
        Assert.Contains("one of your `files`", Assert.Single(findings, IsError).Help, StringComparison.Ordinal);
    }

    [Fact]
    public void a_program_can_have_a_space_in_its_path() =>
        Assert.Empty(CompileCheck("args: [/opt/my app/check, -q]").Findings);

    [Theory]
    [InlineData("agent: { watches: [{ type: nodes, args: [/bin/notify all] }] }")]
    [InlineData("backup: { after: [/bin/upload -q] }")]
    public void other_commands_are_not_split_either(string yaml) =>
        Assert.Single(Compile(top: yaml).Findings, f => f.Rule == "command-line-in-one-argument");

    [Fact]
    public void a_split_command_line_shows_no_secret() =>
        Assert.DoesNotContain(
            CompileCheck("script: check --token s3cr3t-1").Findings,
            f => f.Help!.Contains("s3cr3t", StringComparison.Ordinal));

    [Theory]
    [InlineData("files/gossip.key", true)]
    [InlineData("~/gossip", true)]
    [InlineData("pUqJrVyVRj5jsiYEkM/tFQ", false)]
    [InlineData("hvs.CAESIJ1n", false)]
    public void only_what_can_be_a_secret_is_hidden(string file, bool isShown)
    {
        var findings = Compile(top: $"gossip: true\nsecrets: {{ gossip_key: {{ file: {file} }} }}").Findings;
        Assert.Equal(isShown, Assert.Single(findings, IsError).Message.Contains(file, StringComparison.Ordinal));
    }

    [Fact]
    public void each_fixed_hint_is_followed_above()
    {
        var helps = ListGuesses(nameof(at_the_top)).Select(guess => Compile(top: guess))
            .Concat(ListGuesses(nameof(on_a_host)).Select(guess => Compile(host: guess)))
            .SelectMany(inventory => inventory.Findings, (_, finding) => finding.Help);

        Assert.Empty(MisplacedKeys.Hints.Select(hint => hint.Help).Except(helps));

        static IEnumerable<string> ListGuesses(string test) =>
            from attribute in typeof(HintTests).GetMethod(test)!.CustomAttributes
            where attribute.AttributeType == typeof(InlineDataAttribute)
            let arguments = (IEnumerable<CustomAttributeTypedArgument>)attribute.ConstructorArguments[0].Value!
            select (string)arguments.First().Value!;
    }

    [Fact]
    public void a_second_agent_on_a_machine_gets_all_its_keys_at_once()
    {
        const string Hosts = """
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { c1: { address: 10.0.1.1 }, c2: { address: 10.0.1.1, KEYS } } }
            """;
        var help = Inputs.Findings(Fill("")).Single(finding => finding.Rule == "path-collision").Help!;

        var settings = Regex.Matches(help, "`([^`]+)`").Select(match => match.Groups[1].Value);
        Assert.Empty(Inputs.Findings(Fill(string.Join(", ", settings))).Where(IsError).Select(Inputs.Show));

        static string Fill(string keys) => Hosts.Replace("KEYS", keys, StringComparison.Ordinal);
    }

    /// <summary>Each command that a help names prints the keys.</summary>
    [Theory]
    [InlineData("inventory", "datacenters")]
    [InlineData("prometheus.jobs.NAME", "metrics_path")]
    [InlineData("datacenters.NAME.clients.hosts.NAME", "wan_address")]
    [InlineData("datacenters.NAME.load_balancers", "listeners")]
    public void explain_lists_the_valid_keys(string place, string key) =>
        Assert.Matches($"\n- keys: .*{key}", Tool.Run("explain", place).Out);

    [Fact]
    public void inspect_takes_a_missing_file_for_a_host() =>
        Assert.Contains("consulgen inspect --host web1", Tool.Run("inspect", "web1").Error, StringComparison.Ordinal);

    private static void Follow(Compilation guess, string help, Compilation followed)
    {
        Assert.Contains(help, Assert.Single(guess.Findings, IsError).Help, StringComparison.Ordinal);
        Assert.Empty(followed.Findings.Where(IsError).Select(Inputs.Show));
    }

    private static bool IsError(Finding finding) => finding.Severity == Severity.Error;

    private static Compilation CompileCheck(string key) =>
        Compile(top: $"agent:\n enable_local_script_checks: true\n checks:\n - name: a\n   interval: 9s\n   {key}");

    private static Compilation Compile(string top = "", string host = "") =>
        Inputs.Compile(
            $$"""
            {{top}}
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { c1: { address: 10.0.1.1, {{host}} } } }
            """
        );
}
