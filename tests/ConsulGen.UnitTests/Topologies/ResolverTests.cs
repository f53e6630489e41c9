namespace ConsulGen.Tests.Topologies;

public class ResolverTests
{
    private const string Servers =
        "datacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }\n";

    [Fact]
    public void a_node_name_of_two_lines_stays_within_its_string()
    {
        var bundle = Inputs.Build(
            "consul: { version: 1.21.4 }\nagent: { node_name: \"a\\nExecStart=/bin/evil ${index}\" }\n" + Servers
        );
        Assert.Contains(
            "node_name = \"a\\nExecStart=/bin/evil 1\"",
            bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "evil",
            bundle.Text("hosts/dc1/s1/rootfs/etc/systemd/system/consul.service"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void a_few_vars_that_grow_without_end_are_a_finding()
    {
        var vars = string.Join(
            ", ",
            Enumerable
                .Range(0, 12)
                .Select(i => $"v{i}: \"{string.Concat(Enumerable.Repeat($"${{vars.v{i + 1}}}", 10))}\"")
        );
        var findings = Inputs
            .Compile($"vars: {{ {vars}, v12: x }}\nagent: {{ node_meta: {{ a: \"${{vars.v0}}\" }} }}\n" + Servers)
            .Findings;
        Assert.Contains(findings, f => f.Rule == "invalid-placeholder");
    }

    /// <summary>YAML reads 1.20 as 1.2 and 0640 as 640, but these texts must stay.</summary>
    [Fact]
    public void a_number_in_a_text_is_spelled_as_in_the_inventory()
    {
        var bundle = Inputs.Build(
            """
            consul: { version: 1.21.4 }
            vars: { release: 1.20, same: "${vars.release}", mode: 0640, port: 8080 }
            systemd: { Service: { UMask: 0027 } }
            services:
              web:
                port: "${vars.port}"
                tags: ["${vars.release}", "${zone}"]
                meta: { image: "app-${vars.release}", same: "${vars.same}", mode: "m${vars.mode}" }
            files:
              app: { dest: /etc/app.conf, text: "{{ vars.release }} {{ vars.mode }} {{ vars.port | plus: 1 }}" }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]", zone: 010 } } } } }
            lint: { ignore: { no-zone-spread: "tried here" } }
            """
        );
        const string Root = "hosts/dc1/s1/rootfs/etc/";
        var service = bundle.Text(Root + "consul.d/service-web.hcl");
        Assert.Contains("image = \"app-1.20\"", service, StringComparison.Ordinal);
        Assert.Contains("same = \"1.20\"", service, StringComparison.Ordinal);
        Assert.Contains("mode = \"m0640\"", service, StringComparison.Ordinal);
        Assert.Contains("port = 8080", service, StringComparison.Ordinal);
        Assert.Contains("tags = [\"1.20\", \"010\"]", service, StringComparison.Ordinal);
        Assert.Equal("1.20 0640 8081\n", bundle.Text(Root + "app.conf"));
        Assert.Contains("UMask=0027\n", bundle.Text(Root + "systemd/system/consul.service"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$${", "${")]
    [InlineData("$$$${a}", "$$${a}")]
    [InlineData("$$${index}", "$${index}")]
    [InlineData("$$$${index}", "$$${index}")]
    [InlineData("$${${index}}", "${1}")]
    [InlineData("${index}${index}", "11")]
    [InlineData("a${index}$", "a1$")]
    [InlineData("a}${index}{", "a}1{")]
    [InlineData("${name}$${name}${name}", "inventory${name}inventory")]
    public void an_escaped_placeholder_is_its_text(string written, string text)
    {
        var bundle = Inputs.Build(
            $"consul: {{ version: 1.21.4, config_format: json }}\nagent: {{ node_meta: {{ a: '{written}' }} }}\n"
                + Servers
        );
        Assert.Contains(
            $"\"a\": \"{text}\"",
            bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/consul.json"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("${index")]
    [InlineData("${index}${")]
    [InlineData("a${b$${c")]
    public void an_open_placeholder_is_a_finding(string written)
    {
        var findings = Inputs
            .Compile($"consul: {{ version: 1.21.4 }}\nagent: {{ node_meta: {{ a: '{written}' }} }}\n" + Servers)
            .Findings;
        Assert.Contains(findings, f =>
            f.Rule == "invalid-placeholder" && f.Message.Contains("doesn't close it", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void a_long_text_is_cut_between_characters()
    {
        var text = "${" + new string('x', 72) + "😀😀😀😀😀";
        var findings = Inputs
            .Compile($"consul: {{ version: 1.21.4 }}\nagent: {{ node_meta: {{ a: '{text}' }} }}\n" + Servers)
            .Findings;
        Assert.Equal(
            $"`${{{new string('x', 72)}😀...` opens a placeholder, but doesn't close it.",
            Assert.Single(findings).Message
        );
    }

    [Fact]
    public void a_long_text_is_not_made_for_every_host()
    {
        var findings = Inputs
            .Compile($"agent: {{ node_meta: {{ a: '{new string('x', 70_000)}${{index}}' }} }}\n" + Servers)
            .Findings;
        Assert.Contains(findings, f =>
            f.Rule == "invalid-placeholder" && f.Message.Contains("more than 64 KB", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void placeholders_take_the_type_that_consul_wants()
    {
        var bundle = Inputs.Build(
            "consul: { version: 1.21.4 }\nvars: { level: 5, port: \"81\" }\nagent: { node_meta: { level: "
                + "\"${vars.level}\", index: "
                + "\"${index}\" }, ports: { https: \"${vars.port}\" } }\nservices: { web: { port: \"${vars.port}\", "
                + "tags: [\"${vars.level}\"] } }\n"
                + Servers
        );
        var config = bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl");
        Assert.Contains("level = \"5\"", config, StringComparison.Ordinal);
        Assert.Contains("index = \"1\"", config, StringComparison.Ordinal);
        Assert.Contains("https = 81", config, StringComparison.Ordinal);
        var service = bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/service-web.hcl");
        Assert.Contains("port = 81", service, StringComparison.Ordinal);
        Assert.Contains("tags = [\"5\"]", service, StringComparison.Ordinal);
    }

    [Fact]
    public void null_in_place_of_a_block_inherits_nothing()
    {
        var bundle = Inputs.Build(
            """
            consul: { version: 1.21.4 }
            services: { web: { port: 80, checks: [{ http: "http://x/", interval: 10s, timeout: null }] } }
            datacenters: { dc1: { servers: { hosts: { "s[1:2]": { address: "10.0.0.[1:2]" },
              s3: { address: 10.0.0.3, services: null } } } } }
            """
        );
        Assert.DoesNotContain(
            "timeout",
            bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/service-web.hcl"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(bundle.Files, f =>
            f.Path.StartsWith("hosts/dc1/s3/rootfs/etc/consul.d/service", StringComparison.Ordinal)
        );
    }

    /// <summary>The servers that save snapshots. An empty block means the defaults.</summary>
    [Theory]
    [InlineData("backup: {}", "", "", "1 2 3")]
    [InlineData("", "backup: {},", "", "1 2 3")]
    [InlineData("", "", "backup: {},", "1")]
    [InlineData("backup: {}\nfirewall: ufw", "firewall: null,", "firewall: nftables,", "1 2 3")]
    [InlineData("backup: {}", "backup: null,", "", "")]
    [InlineData("backup: null", "backup: null,", "backup: {},", "1")]
    [InlineData("backup: {}", "", "backup: null,", "2 3")]
    [InlineData("traits: { saved: { backup: {} } }", "traits: [saved],", "", "1 2 3")]
    public void an_empty_block_counts_as_set(string top, string servers, string first, string saved)
    {
        var topology = Inputs
            .Compile(
                $"consul: {{ version: 1.21.4 }}\n{top}\ndatacenters: {{ dc1: {{ servers: {{ {servers} hosts: {{ s1: {{ "
                    + $"{first} address: 10.0.0.1 }}, \"s[2:3]\": {{ address: \"10.0.0.[2:3]\" }} }} }} }} }}\n"
            )
            .Topology;
        Assert.Equal(
            saved,
            string.Join(' ', topology.Agents.Where(a => a.Backup is not null).Select(a => a.Name[1..]))
        );
    }

    [Fact]
    public void a_port_set_is_checked_against_the_version()
    {
        var findings = Inputs
            .Compile(
                """
                consul: { version: 1.8.4 }
                port_sets: { second: { http: 28500, grpc_tls: 28503 } }
                datacenters: { dc1: { servers: { hosts: { "n[1:3]": { address: "10.0.0.[1:3]",
                  port_set: second } } } } }
                """
            )
            .Findings;
        Assert.Equal(["2:37: error agent-key-version"], findings.Select(f => Inputs.Show(f).Split(": Consul")[0]));
    }

    [Fact]
    public void datacenters_may_use_the_same_private_addresses()
    {
        var findings = Inputs
            .Compile(
                """
                consul: { version: 1.21.4 }
                agent: { primary_datacenter: a }
                datacenters:
                  a: { servers: { hosts: { "n[1:3]": { address: "10.0.0.[1:3]", wan_address: "203.0.113.[1:3]" } } } }
                  b: { servers: { hosts: { "n[1:3]": { address: "10.0.0.[1:3]", wan_address: "203.0.113.[4:6]" } } } }
                """
            )
            .Findings;
        Assert.Empty(findings.Select(Inputs.Show));
    }

    [Theory]
    [InlineData("", new[] { true, false })]
    [InlineData("federation: none\n", new[] { true, true })]
    [InlineData("agent: { primary_datacenter: WEST }\n", new[] { false, true })]
    [InlineData("agent: { primary_datacenter: \"\" }\n", new[] { true, false })]
    [InlineData("agent: { acl_datacenter: west }\n", new[] { false, true })]
    [InlineData("agent: { ports: { serf_wan: -1 } }\n", new[] { true, true })]
    public void each_primary_datacenter_creates_its_management_token(string keys, bool[] makes)
    {
        var topology = Inputs
            .Compile(
                keys
                    + """
                    consul: { version: 1.18.2 }
                    secrets: { first: { env: FIRST } }
                    acl: { tokens: { initial_management: { secret: first } } }
                    datacenters:
                      east: { servers: { hosts: { e1: { address: 10.0.0.1 } } } }
                      west: { servers: { hosts: { w1: { address: 10.1.0.1 } } } }
                    """
            )
            .Topology;
        Assert.Equal(
            makes,
            topology?.Agents.Select(a => a.Config.At("acl", "tokens", "initial_management") is not null)
        );
    }

    [Theory]
    [InlineData("port_set: alone")]
    [InlineData("port_set: \"${vars.set}\"")]
    [InlineData("agent: { ports: { serf_wan: -1 } }")]
    [InlineData("agent: { ports: { serf_wan: \"${vars.off}\" } }")]
    [InlineData("agent: { ports: { serf_wan: \"-${index}\" } }")]
    [InlineData("agent: { ports: \"${vars.ports}\" }")]
    public void a_datacenter_off_the_wan_is_its_own_primary(string off) =>
        Assert.Equal(
            [null, "b", "b"],
            Inputs
                .Compile(
                    $$"""
                    consul: { version: 1.18.2 }
                    port_sets: { alone: { serf_wan: -1 } }
                    vars: { set: alone, off: -1, ports: { serf_wan: -1 } }
                    datacenters:
                      a: { servers: { {{off}}, hosts: { a1: { address: 10.0.0.1 } } } }
                      b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
                      c: { servers: { hosts: { c1: { address: 10.2.0.1 } } } }
                    """
                )
                .Topology.Agents.Select(a => a.Config.Text("primary_datacenter"))
        );

    [Theory]
    [InlineData("", "10.0.0.2", "10.0.0.1")]
    [InlineData("bind_addr: \"192.168.0.${index}\"", "192.168.0.2", "192.168.0.1")]
    [InlineData("bind_addr: \"192.168.0.${index}\", advertise_addr: \"${address}\"", "10.0.0.2", "10.0.0.1")]
    [InlineData("bind_addr: 0.0.0.0", "10.0.0.2", "10.0.0.1")]
    [InlineData("bind_addr: \"{{ GetPrivateIP }}\"", "10.0.0.2", "10.0.0.1")]
    [InlineData("advertise_addr_wan: \"203.0.113.${index}\"", "10.0.0.2", "203.0.113.1")]
    public void agents_join_servers_at_their_advertised_addresses(string keys, string near, string far)
    {
        var agents = Inputs
            .Compile(
                $$"""
                consul: { version: 1.18.2 }
                datacenters:
                  a: { servers: { agent: { {{keys}} }, hosts: { "a[1:2]": { address: "10.0.0.[1:2]" } } } }
                  b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
                """
            )
            .Topology.Agents.ToList()
            ?? [];
        Assert.Equal(near, FirstOf(agents[0], "retry_join"));
        Assert.Equal(far, FirstOf(agents[2], "retry_join_wan"));

        static string? FirstOf(Agent agent, string key) =>
            ((agent.Config[key] as ListValue)?.Items[0] as ScalarValue)?.Text;
    }

    [Theory]
    [InlineData("agent: { ports: { sidecar_min_port: 21100 } }", 22100, 22255)]
    [InlineData("agent: { ports: { sidecar_max_port: 21100 } }", 22000, 22100)]
    [InlineData("services: { web: { port: 80, connect: { sidecar_service: {} } } }", 22000, 22255)]
    [InlineData("services: { web: { port: 80, connect: { sidecar_service: { port: 20000 } } } }", null, null)]
    public void an_offset_moves_both_ends_of_a_range(string keys, int? first, int? last)
    {
        var ports = Inputs
            .Compile($"consul: {{ version: 1.18.2 }}\nport_offset: 1000\n{keys}\n" + Servers)
            .Topology.Agents.First()
            .Config.Map("ports");
        Assert.Equal((first, last), (ports.Number("sidecar_min_port"), ports.Number("sidecar_max_port")));
    }

    [Theory]
    [InlineData("agent: { ports: { http: 9500 } }", "", "", 9500)]
    [InlineData("", "agent: { ports: { http: 9500 } }", "", 9500)]
    [InlineData("", "port_set: other", "", 9500)]
    [InlineData("", "port_set: other", "port_set: third", 7500)]
    [InlineData("agent: { ports: { http: 9500 } }", "", "agent: { ports: { http: 80 } }", 80)]
    [InlineData("", "port_offset: 1000", "", 8500)]
    [InlineData("port_offset: 1000", "", "", 9500)]
    [InlineData("", "", "port_offset: 1000", 9500)]
    public void a_listener_has_the_port_of_its_agents(string datacenter, string servers, string balancers, int port)
    {
        var topology = Inputs
            .Compile(
                $$"""
                consul: { version: 1.18.2 }
                port_sets: { other: { http: 9500 }, third: { http: 7500 } }
                datacenters:
                  dc1:
                    {{datacenter}}
                    servers: { {{Some(servers)}}hosts: { s1: { address: 10.0.0.1 } } }
                    load_balancers: { {{Some(
                    balancers
                )}}listeners: { servers: [http] }, hosts: { lb1: { address: 10.0.0.9 } } }
                """
            )
            .Topology;
        Assert.Equal(port, topology?.LoadBalancers.Single().Listeners.Single().Port);

        static string Some(string keys) => keys.Length == 0 ? "" : keys + ", ";
    }

    [Fact]
    public void no_primary_is_derived_beside_one_of_the_older_spelling() =>
        Assert.All(
            Inputs
                .Compile(
                    """
                    consul: { version: 1.10.11 }
                    agent: { acl_datacenter: b }
                    datacenters:
                      a: { servers: { hosts: { a1: { address: 10.0.0.1 } } } }
                      b: { servers: { hosts: { b1: { address: 10.1.0.1 } } } }
                    """
                )
                .Topology.Agents,
            a => Assert.Null(a.Config["primary_datacenter"])
        );

    [Fact]
    public void null_removes_the_derived_id_of_a_service()
    {
        var bundle = Inputs.Build("consul: { version: 1.21.4 }\nservices: { web: { id: null, port: 80 } }\n" + Servers);
        Assert.DoesNotContain(
            "id =",
            bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/service-web.hcl"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("consul: { version: 1.21.4, config_dir: /etc/systemd/system/consul.service/x }", "invalid-path")]
    [InlineData(
        "consul: { version: 1.21.4 }\nprometheus: { scrape_agents: true, jobs: { consul: { tags: [a] } } }",
        "invalid-scrape-job"
    )]
    [InlineData("consul: { version: 1.21.4 }\nagent: { retry_join: [null] }", "wrong-type")]
    [InlineData(
        "consul: { version: 1.21.4 }\nvars: { a: \"${vars.b}\", b: \"${vars.a}\" }\nagent: { node_meta: { x: "
            + "\"${vars.a}\" } }",
        "invalid-placeholder"
    )]
    [InlineData("consul: { version: \"${zone}\" }\nzone: x", "unsupported-version")]
    [InlineData("consul: { version: 1.0.8 }", "unsupported-version")]
    [InlineData("consul: { version: 1.21.4, unit_dir: /etc/consul.d/consul.hcl }", "invalid-path")]
    [InlineData("consul: { version: \"${vars.v}\" }\nvars: { v: 1.8 }", "wrong-type")]
    [InlineData(
        "zone: \"${vars.m}\"\nvars: { m: [1] }\nagent: { node_meta: { z: \"${zone}\" } }",
        "undefined-placeholder"
    )]
    [InlineData("vars: { p: abc }\nagent: { ports: { http: \"${vars.p}\" } }", "wrong-type")]
    [InlineData("vars: { m: { a: 1 } }\nagent: { node_meta: { a: \"${vars.m}\" } }", "wrong-type")]
    [InlineData("vars: { m: { a: 1 } }\nsystemd: { Service: { Environment: \"${vars.m}\" } }", "wrong-type")]
    [InlineData("agent: { data_dir: { secret: k } }\nsecrets: { k: { env: KEY } }", "invalid-path")]
    [InlineData("secrets: { k: { env: PATH } }", "value-not-allowed")]
    [InlineData("prometheus: { jobs: { '': { tags: [x] } } }", "invalid-name")]
    public void an_invalid_inventory_gives_a_finding(string head, string rule) =>
        Assert.Contains(Inputs.Compile(head + "\n" + Servers).Findings, f => f.Rule == rule);

    [Fact]
    public void a_unit_waits_for_the_start_only_and_no_agent_joins_itself()
    {
        var bundle = Inputs.Build(
            """
            consul: { version: 1.21.4 }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { c: { address: 10.0.1.1 } } }
              dc2:
                servers: { hosts: { alone: { address: 10.1.0.1 } } }
            """
        );
        Assert.Contains(
            "Type=exec",
            bundle.Text("hosts/dc1/s1/rootfs/etc/systemd/system/consul.service"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "retry_join = [\"10.0.0.2\", \"10.0.0.3\"]",
            bundle.Text("hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "retry_join = [\"10.0.0.1\", \"10.0.0.2\", \"10.0.0.3\"]",
            bundle.Text("hosts/dc1/c/rootfs/etc/consul.d/consul.hcl"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "retry_join =",
            bundle.Text("hosts/dc2/alone/rootfs/etc/consul.d/consul.hcl"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("[::]", "10.0.0.1:8500")]
    [InlineData("0.0.0.0", "10.0.0.1:8500")]
    [InlineData("127.0.0.1 192.168.7.1", "192.168.7.1:8500")]
    public void a_load_balancer_asks_agents_where_others_reach_them(string bind, string place) =>
        Assert.Contains(
            $"server {place}",
            Inputs
                .Build(
                    $$"""
                    agent: { client_addr: "{{bind}}" }
                    datacenters:
                      dc1:
                        servers: { hosts: { s: { address: 10.0.0.1 } } }
                        load_balancers: { listeners: { servers: [http] }, hosts: { lb: { address: 10.0.0.9 } } }
                    """
                )
                .Text("hosts/dc1/lb/rootfs/etc/nginx/stream.d/consul.conf"),
            StringComparison.Ordinal
        );

    /// <summary>A host with an additional name for others keeps its address.</summary>
    [Theory]
    [InlineData("203.0.113.1")]
    [InlineData("${address}")]
    public void two_hosts_at_one_address_are_one_machine(string reported) =>
        Assert.Contains(
            Inputs
                .Compile(
                    "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1, agent: { "
                        + $"advertise_addr_wan: \"{reported}\" }} }} }} }}, "
                        + "clients: { hosts: { c: { address: 10.0.0.1 } } } } }"
                )
                .Findings,
            f => f.Rule == "port-collision"
        );

    [Fact]
    public void the_primary_may_be_named_by_a_placeholder() =>
        Assert.Contains(
            "initial_management",
            Inputs
                .Build(
                    $$"""
                    consul: { version: 1.18.2 }
                    agent: { primary_datacenter: "${datacenter}" }
                    acl: { tokens: { initial_management: { secret: root } } }
                    secrets: { root: { env: ROOT } }
                    {{Servers}}
                    """
                )
                .Text("hosts/dc1/s1/secrets.json"),
            StringComparison.Ordinal
        );
}
