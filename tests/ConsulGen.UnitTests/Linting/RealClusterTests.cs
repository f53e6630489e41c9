namespace ConsulGen.Tests.Linting;

/// <summary>Kinds of wrong answers and of noise that real clusters got.</summary>
public sealed class RealClusterTests
{
    private const string Release = "consul: { version: 1.21.4 }\n";

    private const string Servers = """hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }""";

    private static string Inventory(string top, string servers = "", string others = "") =>
        $"{Release}{top}\ndatacenters: {{ dc1: {{ servers: {{ {Servers}, {servers} }}, {others} }} }}\n";

    private static string Fixed(string inventory) => Fixer.Run(Inputs.CompileExactly(inventory))[0].Source.Text;

    private static IEnumerable<string> Rules(string inventory) => Inputs.Findings(inventory).Select(f => f.Rule);

    [Theory]
    [InlineData("dc1", "203.0.113.9", null, true)]
    [InlineData("dc1", null, "203.0.113.9", true)]
    [InlineData("dc1", "203.0.113.9", "203.0.113.8", true)]
    [InlineData("dc2", "203.0.113.9", "203.0.113.9", true)]
    [InlineData("dc2", "203.0.113.9", "203.0.113.8", false)]
    public void a_wan_address_separates_machines_only_between_datacenters(
        string datacenter,
        string? first,
        string? second,
        bool collide
    )
    {
        var (a, b) = (Client("a", first), Client("b", second));
        var rules = Rules(
            datacenter == "dc1"
                ? Inventory("", others: $"clients: {{ hosts: {{ {a}, {b} }} }}")
                : Inventory("", others: $"clients: {{ hosts: {{ {a} }} }} }}, dc2: {{ clients: {{ hosts: {{ {b} }} }}")
        );

        Assert.Equal((collide, collide), (rules.Contains("port-collision"), rules.Contains("path-collision")));

        static string Client(string name, string? wan) =>
            $"{name}: {{ address: 10.0.1.1{(wan is null ? "" : ", wan_address: " + wan)} }}";
    }

    [Theory]
    [InlineData("nginx", "servers", "max_query_time: 30m", "proxy_timeout 32m;")]
    [InlineData("nginx", "clients", "max_query_time: 30m", "proxy_timeout 32m;")]
    [InlineData("nginx", "servers", "default_query_time: 1h", "proxy_timeout 64m;")]
    [InlineData("nginx", "servers", "max_query_time: 1m", "proxy_timeout 11m;")]
    [InlineData("haproxy", "servers", "max_query_time: 30m", "timeout client 32m\n    timeout server 32m")]
    public void a_load_balancer_waits_for_the_longest_query(string software, string role, string time, string expected)
    {
        var inventory = Inventory(
            "agent: { client_addr: 0.0.0.0 }",
            $"agent: {{ {time} }}",
            $"clients: {{ hosts: {{ c: {{ address: 10.0.1.1 }} }} }}, load_balancers: {{ software: {software}, "
                + $"listeners: {{ {role}: [http] }}, hosts: {{ lb: {{ address: 10.0.2.1 }} }} }}"
        );

        Assert.Contains(Inputs.Built(Inputs.Compile(inventory)).Files, f =>
            f.Path.Contains("/lb/", StringComparison.Ordinal) && f.Text.Contains(expected, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("services: { nas: { address: 10.0.0.200, checks: [{ tcp: '10.0.0.200:111', interval: 30s }] } }")]
    [InlineData("agent: { telemetry: { prometheus_retention_time: 60s } }")]
    [InlineData("agent: { addresses: { https: 0.0.0.0, grpc: 127.0.0.1 } }")]
    public void an_ordinary_cluster_has_no_findings(string top) => Assert.Empty(Rules(Inventory(top)));

    [Fact]
    public void a_cluster_that_grew_keeps_its_bootstrap_expect() =>
        Assert.Empty(
            Rules(Inventory("", "agent: { bootstrap_expect: 2 }").Replace("1:3", "1:5", StringComparison.Ordinal))
        );

    [Fact]
    public void the_help_for_an_even_number_of_servers_shows_how_to_ignore_it()
    {
        var four = Inventory("").Replace("1:3", "1:4", StringComparison.Ordinal);
        var finding = Assert.Single(Inputs.Findings(four));
        var entry = Regex.Match(finding.Help!, "add `(.*)` to `lint.ignore`").Groups[1].Value;

        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Empty(Rules(four + $"lint: {{ ignore: {{ {entry} }} }}"));
    }

    [Theory]
    [InlineData(2, 2, true)]
    [InlineData(4, 3, true)]
    [InlineData(3, 3, false)]
    [InlineData(2, 3, false)]
    public void import_accepts_an_even_number_of_running_servers(int servers, int expected, bool isIgnored)
    {
        var files = Enumerable
            .Range(1, servers)
            .Select(i => new SourceText(
                $"s{i}/consul.hcl",
                $"server = true\nbootstrap_expect = {expected}\nbind_addr = \"10.0.0.{i}\"\ndata_dir = \"/opt/consul\""
            ));
        var inventory = ImportResult.FromFiles([.. files]).Inventory;

        Assert.Equal(isIgnored, inventory.Contains("even-server-count: ", StringComparison.Ordinal));
        Assert.DoesNotContain("unused-suppression", Rules(inventory));
        Assert.Equal(servers < expected, Rules(inventory).Contains("even-server-count"));
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void old_tls_keys_are_one_finding_for_each_level_with_a_fix(string lineEnd)
    {
        const string Before = """
            agent:
              ca_file: /c/ca.pem # from Vault
              log_level: INFO
              tls_min_version: tls12
              verify_server_hostname: true
              verify_outgoing: true
            """;
        const string After = """
            agent:
              tls:
                defaults:
                  ca_file: /c/ca.pem # from Vault
                  tls_min_version: TLSv1_2
                  verify_outgoing: true
                internal_rpc:
                  verify_server_hostname: true
              log_level: INFO
            """;
        var before = Inventory(
            Before,
            "agent: { cert_file: '/c/${node_name}.pem', log_json: true, key_file: /c/key.pem, verify_incoming: true }"
        );
        var after = Inventory(
            After,
            "agent: { tls: { defaults: { cert_file: \"/c/${node_name}.pem\", key_file: /c/key.pem, verify_incoming: "
                + "true }, grpc: { verify_incoming: false } }, log_json: true }"
        );

        Assert.Equal(["old-tls-keys", "old-tls-keys"], Rules(before));
        Assert.Equal(after.ReplaceLineEndings(lineEnd), Fixed(before.ReplaceLineEndings(lineEnd)));
        Assert.Empty(Rules(after));
    }

    [Theory]
    [InlineData("agent: { verify_outgoing: null }")]
    [InlineData("consul: { version: 1.11.11 }")]
    [InlineData("agent: { tls: { defaults: { verify_outgoing: false } } }")]
    public void old_tls_keys_stay_if_moving_them_would_change_a_host(string client)
    {
        var inventory = Inventory(
            "agent: { ca_file: /c/ca.pem, verify_outgoing: true }",
            others: $"clients: {{ {client}, hosts: {{ c: {{ address: 10.0.1.1 }} }} }}"
        );

        Assert.Null(Assert.Single(Inputs.Findings(inventory), f => f.Rule == "old-tls-keys").Fix);
    }
}
