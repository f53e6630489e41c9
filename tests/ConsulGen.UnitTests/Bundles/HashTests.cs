namespace ConsulGen.Tests;

/// <summary>
/// What each hash in a vendored bundle covers. Snapshots hide these hashes. If one covers too little, a change isn't
/// deployed, and if it covers too much, agents restart or machines are replaced for nothing.
/// </summary>
public class HashTests
{
    private const string Certificates = "ca_file: /etc/ca.pem, cert_file: /etc/c.pem, key_file: /etc/k.pem";

    [Theory]
    [InlineData("", "agent: { log_level: DEBUG }", false)]
    [InlineData("", "agent: { node_meta: { rack: a } }", false)]
    [InlineData("", "agent: { ports: { http: 8500 } }", false)]
    [InlineData("", "agent: { ports: { http: 8501 } }", true)]
    [InlineData("", "agent: { node_name: \"n-${node_name}\" }", true)]
    [InlineData("", "agent: { encrypt: { secret: a } }", true)]
    [InlineData("agent: { encrypt: { secret: a } }", "agent: { encrypt: { secret: b } }", false)]
    [InlineData("", $"agent: {{ tls: {{ defaults: {{ {Certificates} }} }} }}", true)]
    [InlineData(
        "agent: { telemetry: { circonus_api_token: { secret: a } } }",
        "agent: { telemetry: { circonus_api_token: { secret: b } } }",
        true
    )]
    [InlineData(
        "agent: { acl: { enabled: true } }",
        "agent: { acl: { enabled: true }, acl_replication_token: { secret: a } }",
        true
    )]
    public void restart_hash_covers_the_settings_that_need_a_restart(string before, string after, bool changes) =>
        Assert.Equal(changes, ReadSetting(before, "restart_hash") != ReadSetting(after, "restart_hash"));

    /// <summary>An old server doesn't report what it has reloaded, so a new TLS phase restarts it.</summary>
    [Theory]
    [InlineData("1.9.17", true)]
    [InlineData("1.21.4", false)]
    public void restart_hash_covers_the_tls_phase_of_old_servers(string version, bool changes)
    {
        var before = ReadSetting("tls: { verify: none }", "restart_hash", version);
        var after = ReadSetting("tls: { verify: outgoing }", "restart_hash", version);

        Assert.Equal(changes, before != after);
    }

    [Theory]
    [InlineData("systemd: { Service: { Nice: 1 } }", true)]
    [InlineData("consul: { unit_dir: /etc/units }", true)]
    [InlineData("systemd: { Unit: { Description: Another } }", false)]
    [InlineData("consul: { config_format: json }", false)]
    [InlineData("header: Owned by the platform team.", false)]
    public void unit_hash_covers_the_path_and_the_directives_that_need_a_restart(string keys, bool changes) =>
        Assert.Equal(changes, ReadSetting("", "unit_hash") != ReadSetting(keys, "unit_hash"));

    [Theory]
    [InlineData("port: 80, checks: [{ tcp: \"localhost:80\", interval: 9s }]", false)]
    [InlineData("port: 81, checks: [{ tcp: \"localhost:80\", interval: 9s }], tags: [new]", false)]
    [InlineData("port: 80, checks: [{ tcp: \"localhost:81\", interval: 9s }]", true)]
    [InlineData("port: 80, checks: [{ tcp: \"localhost:80\", interval: 9s }, { ttl: 9s }]", true)]
    public void the_hash_of_a_services_checks_covers_only_their_definitions(string service, bool changes)
    {
        var before = ReadHash("port: 80, checks: [{ tcp: \"localhost:80\", interval: 9s }]");

        Assert.Equal(changes, before != ReadHash(service));

        static string ReadHash(string service)
        {
            var contract = Build($"services: {{ web: {{ {service} }} }}").Text("deploy/contract.json");
            return JsonNode.Parse(contract)!["hosts"]![0]!["checks"]!["web"]!["hash"]!.GetValue<string>();
        }
    }

    [Theory]
    [InlineData("dest: /etc/a, text: one", "", false)]
    [InlineData("dest: /etc/a, text: two", "", true)]
    [InlineData("dest: /etc/b, text: one", "", true)]
    [InlineData("dest: /etc/a, text: one, mode: \"0600\"", "", true)]
    [InlineData("dest: /etc/a, text: one", "mirror: \"https://mirror.example.org\"", true)]
    public void the_hash_of_a_pool_covers_its_files_and_settings(string file, string pool, bool changes) =>
        Assert.Equal(changes, ReadPoolHash("dest: /etc/a, text: one", "") != ReadPoolHash(file, pool));

    /// <summary>The test fails unless the machines, Terraform and the engine get the same hash.</summary>
    private static string ReadPoolHash(string file, string pool)
    {
        var bundle = Inputs.Build(
            $$"""
            consul: { version: 1.21.4 }
            datacenters:
              dc1:
                networks: [10.0.0.0/16]
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { groups: { web: { pool: { {{pool}} }, files: { a: { {{file}} } } } } }
            """,
            vendor: true
        );
        JsonNode?[] hashes =
        [
            JsonNode.Parse(bundle.Text("pools/dc1/web/rootfs/etc/consul-pool/settings.json"))!["hash"],
            JsonNode.Parse(bundle.Text("pools/dc1/web/pool.json"))!["hash"],
            JsonNode.Parse(bundle.Text("deploy/contract.json"))!["pools"]![0]!["files"],
        ];
        var hash = Assert.Single(hashes.Select(node => node!.GetValue<string>()).Distinct());
        Assert.Matches("^[0-9a-f]{12}$", hash);
        return hash;
    }

    /// <summary>A line of a server's <c>install.conf</c>.</summary>
    private static string ReadSetting(string keys, string name, string version = "1.21.4") =>
        Build(keys, version)
            .Text("hosts/dc1/s1/install.conf")
            .Split('\n')
            .Single(line => line.StartsWith(name + "=", StringComparison.Ordinal));

    /// <param name="keys">Top-level keys of the inventory.</param>
    private static Bundle Build(string keys, string version = "1.21.4") =>
        Inputs.Build(
            $$"""
            {{keys}}
            secrets: { a: { env: SECRET_A }, b: { env: SECRET_B } }
            datacenters:
              dc1:
                consul: { version: {{version}} }
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
            """,
            vendor: true
        );
}
