using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Tests.Commands;

[SupportedOSPlatform("linux")]
public sealed class SecretsTests : IDisposable
{
    private const string Key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
    private const string Server1 = "hosts/dc1/server1/rootfs/etc/consul.d/";
    private const string Web1 = "hosts/dc1/web1/rootfs/etc/consul.d/";

    private const string Hosts = """
        datacenters:
          dc1:
            servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } } }

        """;

    private const string Presets = "consul: { version: 1.21.4 }\ngossip: {}\ntls: {}\nacl: {}\n";

    private readonly ScratchDirectory _directory = new();
    private readonly Dictionary<string, string> _variables = new(StringComparer.Ordinal);
    private DateTimeOffset _now = new(2026, 12, 23, 0, 0, 0, TimeSpan.Zero);

    private string Keys => _directory["keys"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void a_new_cluster_gets_everything_once()
    {
        var first = Succeed(Presets + Hosts, "--new-cluster");
        Says("created     5 certificates", first.Out);
        Assert.Equal(Read("gossip_key"), Read("hosts/dc1/web1/secrets/gossip_key"));
        Assert.Equal(SecretOf("dc1.web1.agent"), Read("hosts/dc1/web1/secrets/agent_token"));
        Assert.Equal($"X-Consul-Token: {Read("acl/dc1/management.token")}", Read("acl/dc1/header"));

        var files = Files();
        _now += TimeSpan.FromDays(300);
        foreach (var option in new[] { "--new-cluster", "--quiet" })
        {
            var again = Succeed(Presets + Hosts, option);
            Assert.Equal("", again.Out);
            Assert.Equal(files, Files());
        }
    }

    [Fact]
    public void a_running_cluster_gets_no_second_ca_or_key()
    {
        var refused = Fail(Presets + Hosts);
        Says("lacks: CA, management token of dc1, gossip_key.", refused);
        Says("--from DIRECTORY", refused);
        Assert.False(Directory.Exists(Keys));
    }

    [Fact]
    public void a_certificate_is_renewed_before_it_expires_and_keeps_its_key()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var certificate = Read(Server1 + "tls/agent.pem");
        var (key, ca) = (Read(Server1 + "tls/agent-key.pem"), Read("ca.pem"));

        _now += TimeSpan.FromDays(334);
        Assert.Equal("", Succeed(Presets + Hosts).Out);
        Assert.Equal("renewed     5 certificates\n", Succeed(Presets + Hosts, "--renew-before", "5w").Out);
        Assert.NotEqual(certificate, Read(Server1 + "tls/agent.pem"));
        Assert.Equal((key, ca), (Read(Server1 + "tls/agent-key.pem"), Read("ca.pem")));

        // The CA is renewed while it is still valid for a certificate's whole lifetime.
        _now += TimeSpan.FromDays(8 * 365 + 60);
        Says("renewed     CA", Succeed(Presets + Hosts).Out);
        Assert.Equal("", Succeed(Presets + Hosts).Out);
    }

    [Theory]
    [InlineData("web1: { address: 10.0.1.9 }", "its names have changed")]
    [InlineData("web1: { address: 10.0.1.1, agent: { tls: { defaults: { cert_file: /etc/other.pem } } } }", "created")]
    public void a_certificate_is_replaced_when_the_host_changes(string host, string reason)
    {
        Succeed(Presets + Hosts, "--new-cluster");
        const string Web = "\"web[1:2]\": { address: \"10.0.1.[1:2]\" }";
        var changed = Succeed(
            Presets + Hosts.Replace(Web, host + ", web2: { address: 10.0.1.2 }", StringComparison.Ordinal)
        );
        Says("certificate of web1", changed.Out);
        Assert.Contains(reason, changed.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_client_that_becomes_a_server_gets_a_servers_certificate()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var changed = Succeed(
            Presets
                + """
                datacenters:
                  dc1:
                    servers:
                      hosts:
                        "server[1:3]": { address: "10.0.0.[1:3]" }
                        "web[1:2]": { address: "10.0.1.[1:2]" }

                """
        );
        Says("replaced    certificate of web1, web2: its names have changed", changed.Out);
        // ACLs aren't set up yet, so this server can also become the first leader.
        Assert.True(File.Exists(Path.Join(Keys, Web1 + "initial-management.json")));
    }

    [Fact]
    public void damaged_files_and_those_of_another_ca_are_replaced()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var former = Read(Server1 + "tls/agent.pem");
        File.WriteAllText(Path.Join(Keys, Web1 + "tls/agent.pem"), "half a certif");
        File.Delete(Path.Join(Keys, "hosts/dc1/web2/rootfs/etc/consul.d/tls/agent-key.pem"));
        Assert.Equal(
            ["created     certificate of web2", "replaced    certificate of web1: it can't be read"],
            Succeed(Presets + Hosts).Lines.Order(StringComparer.Ordinal)
        );

        File.Delete(Path.Join(Keys, "ca.pem"));
        File.Delete(Path.Join(Keys, "ca-key.pem"));
        Says("5 certificates: another CA issued it", Succeed(Presets + Hosts, "--new-cluster").Out);
        Assert.NotEqual(former, Read(Server1 + "tls/agent.pem"));
    }

    [Fact]
    public void while_a_ca_is_replaced_its_key_decides_which_one_issues_certificates()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var (old, oldKey) = (Read("ca.pem"), Read("ca-key.pem"));
        File.Delete(Path.Join(Keys, "ca.pem"));
        File.Delete(Path.Join(Keys, "ca-key.pem"));
        Succeed(Presets + Hosts, "--new-cluster");

        _directory.Write("keys/ca.pem", old + Read("ca.pem"));
        Assert.DoesNotContain("certificate", Succeed(Presets + Hosts).Out, StringComparison.Ordinal);
        _directory.Write("keys/ca-key.pem", oldKey);
        Says("5 certificates: another CA issued it", Succeed(Presets + Hosts).Out);
    }

    [Fact]
    public void only_files_that_the_command_created_are_deleted()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        _directory.Write("keys/hosts/dc1/web1/rootfs/etc/consul.d/license.hclic", "mine");
        var clients = Hosts.IndexOf("    clients:", StringComparison.Ordinal);
        var fewer = Succeed(Presets + Hosts[..clients]);
        Says("that no host needs any more", fewer.Out);
        var left = Files().Keys.Where(f => f.Contains("web", StringComparison.Ordinal));
        Assert.Equal(Web1 + "license.hclic", Assert.Single(left));

        // Secrets survive if ACLs are turned off for a while.
        Succeed("consul: { version: 1.21.4 }\nacl: {}\n" + Hosts);
        Succeed("consul: { version: 1.21.4 }\ntls: {}\n" + Hosts);
        Assert.Superset(new HashSet<string> { "gossip_key", "acl/dc1/management.token" }, Files().Keys.ToHashSet());
    }

    [Fact]
    public void initial_management_files_do_not_come_back()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var token = Read("acl/dc1/management.token").TrimEnd();
        var tokens = JsonNode.Parse(Read(Server1 + "initial-management.json"))!["acl"]!["tokens"]!;
        Assert.Equal(token, (string)tokens["initial_management"]!);
        foreach (var server in new[] { "server1", "server2", "server3" })
            File.Delete(Path.Join(Keys, $"hosts/dc1/{server}/rootfs/etc/consul.d/initial-management.json"));
        Assert.Equal("", Succeed(Presets + Hosts).Out);
        Assert.False(File.Exists(Path.Join(Keys, Server1 + "initial-management.json")));
    }

    [Fact]
    public void older_servers_call_the_management_token_master()
    {
        Succeed((Presets + Hosts).Replace("1.21.4", "1.10.11", StringComparison.Ordinal), "--new-cluster");
        Says("\"master\"", Read(Server1 + "initial-management.json"));
    }

    /// <summary>The layout of ca.sh and bootstrap.sh in earlier bundles.</summary>
    [Fact]
    public void a_running_cluster_keeps_its_secrets()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        var before = Files();
        var old = _directory["old"];
        foreach (var (path, text) in before)
            if (PathInEarlierBundles(path) is { } former)
                _directory.Write("old/" + former, text);

        Directory.Delete(Keys, recursive: true);
        var taken = Succeed(Presets + Hosts, "--from", old);
        Assert.DoesNotContain("created", taken.Out, StringComparison.Ordinal);
        var after = Files();
        after.Remove("created-files.txt");
        Assert.All(after, f => Assert.Equal((f.Key, f.Value), (f.Key, before[f.Key])));
        // ACLs are set up, so the management token isn't created again.
        Assert.Equal(
            ["created-files.txt", "initial-management.json"],
            before.Keys.Except(after.Keys).Select(f => Path.GetFileName(f)).Distinct()
        );
        Assert.Equal("", Succeed(Presets + Hosts, "--from", old).Out);

        _directory.Write("old/secrets/gossip_key", Key + "\n");
        Says("already has another gossip_key than --from", Fail(Presets + Hosts, "--from", old));
    }

    [Fact]
    public void variables_of_the_inventory_are_read()
    {
        const string Inventory =
            """
                secrets:
                  gossip_key: { env: MY_KEY }
                  license: { env: MY_LICENSE }
                  mine: { file: /etc/mine }
                agent:
                  encrypt: { secret: gossip_key }
                  http_config: { response_headers: { a: { secret: license }, b: { secret: mine } } }

                """ + Hosts;
        Says("Set MY_LICENSE in the environment", Fail(Inventory, "--new-cluster"));
        (_variables["MY_LICENSE"], _variables["MY_KEY"]) = ("0123", "no key");
        Says("gossip_key (MY_KEY) is not a gossip key", Fail(Inventory));
        _variables["MY_KEY"] = Key;
        var ran = Succeed(Inventory);
        Assert.DoesNotContain("0123", ran.Out + ran.Error, StringComparison.Ordinal);
        Assert.Equal(Key + "\n", Read("hosts/dc1/web1/secrets/gossip_key"));
        Assert.Equal("0123\n", Read("hosts/dc1/web1/secrets/license"));
        // The host already has the file.
        Assert.DoesNotContain(Files().Keys, f => f.Contains("mine", StringComparison.Ordinal));

        _variables.Clear();
        Assert.Equal("", Succeed(Inventory).Out);
    }

    [Fact]
    public void a_file_secret_is_written_at_its_path_on_the_host()
    {
        const string Secrets = "secrets: { agent_token: { file: \"/etc/consul.d/${node_name}.token\" } }\n";
        Succeed(Secrets + Presets + Hosts, "--new-cluster");
        Assert.Equal(SecretOf("dc1.web1.agent"), Read(Web1 + "web1.token"));
        Assert.NotEqual(Read(Web1 + "web1.token"), Read(Server1 + "server1.token"));
    }

    [Fact]
    public void agents_with_one_variable_share_a_token()
    {
        _variables["AGENT"] = "9f2f5ba2-8d5d-4a6e-a7ee-1d2b9e4c6f01";
        const string Inventory = "secrets: { agent_token: { env: AGENT } }\n" + Presets + Hosts;
        Succeed(Inventory, "--new-cluster");
        var token = JsonNode.Parse(Read("acl/dc1/tokens/AGENT.json"))!;
        Assert.Equal((_variables["AGENT"], 5), ((string)token["SecretID"]!, token["NodeIdentities"]!.AsArray().Count));
        _variables["AGENT"] = "no uuid";
        Says("token AGENT (AGENT) is not a UUID", Fail(Inventory));
    }

    [Fact]
    public void prometheus_and_load_balancers_get_their_secrets()
    {
        Succeed(
            """
            consul: { version: 1.21.4 }
            agent: { client_addr: 0.0.0.0 }
            tls: { https: true }
            acl: {}
            secrets: { vip_password: { file: /etc/keepalived/consul.password } }
            prometheus: { scrape_agents: true, token_file: /etc/prometheus/consul.token }
            datacenters:
              dc1:
                servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
                load_balancers:
                  vip: 10.0.0.9
                  listeners: { servers: [https] }
                  hosts: { "lb[1:2]": { address: "10.0.0.1[1:2]" } }

            """,
            "--new-cluster"
        );
        Assert.Equal(SecretOf("prometheus"), Read("prometheus/rootfs/etc/prometheus/consul.token"));
        Assert.Equal(Read("ca.pem"), Read("prometheus/rootfs/etc/prometheus/consul-ca.pem"));
        var password = Read("hosts/dc1/lb1/rootfs/etc/keepalived/consul.password");
        Assert.Equal("12345678\n".Length, password.Length);
        Assert.Equal(password, Read("hosts/dc1/lb2/rootfs/etc/keepalived/consul.password"));
    }

    [Fact]
    public void encrypted_files_stop_it_with_the_command_to_decrypt_them()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        File.WriteAllText(Path.Join(Keys, "ca-key.pem"), "$ANSIBLE_VAULT;1.1;AES256\n6162\n");
        Says($"\n  ansible-vault decrypt {Keys}/ca-key.pem\n", Fail(Presets + Hosts));
        foreach (var file in Directory.GetFiles(Path.Join(Keys, "acl"), "*", SearchOption.AllDirectories))
            File.WriteAllText(file, "$ANSIBLE_VAULT;1.1;AES256\n6162\n");
        Says($"grep -rlZ '^\\$ANSIBLE_VAULT' {Keys} | xargs -0 ansible-vault decrypt", Fail(Presets + Hosts));
    }

    [Fact]
    public void secrets_are_for_their_owner_only()
    {
        if (OperatingSystem.IsWindows())
            return;
        Succeed(Presets + Hosts, "--new-cluster");
        const UnixFileMode others = (UnixFileMode)0x3F;
        Assert.All(Directory.GetFileSystemEntries(Keys, "*", SearchOption.AllDirectories).Append(Keys), f =>
            Assert.Equal((f, default(UnixFileMode)), (f, File.GetUnixFileMode(f) & others))
        );
        File.SetUnixFileMode(Keys, File.GetUnixFileMode(Keys) | UnixFileMode.GroupExecute);
        Says($"chmod 700 {Keys}", Fail(Presets + Hosts));
    }

    [Fact]
    public void no_secret_gets_into_a_bundle()
    {
        var inventory = _directory.Write("prod.yml", Presets + Hosts);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _directory["output"]).ExitCode);
        var refused = Tool.Run("secrets", inventory, "-o", _directory["output/prod/deep/keys"], "--new-cluster");
        Assert.Equal(1, refused.ExitCode);
        Says("must not contain secrets", refused.Error);
        Assert.False(Directory.Exists(_directory["output/prod/deep"]));
    }

    [Fact]
    public void certificates_expire_no_later_than_your_own_ca()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Company CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var ca = request.CreateSelfSigned(_now.AddDays(-1), _now.AddDays(90));
        Directory.CreateDirectory(Keys, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _directory.Write("keys/ca.pem", ca.ExportCertificatePem());
        _directory.Write("keys/ca-key.pem", key.ExportPkcs8PrivateKeyPem());

        Says("The first certificate expires on 2027-03-23", Succeed(Presets + Hosts, "--new-cluster").Error);
    }

    [Fact]
    public void another_program_may_issue_the_certificates()
    {
        Succeed(Presets + Hosts, "--new-cluster");
        File.Delete(Path.Join(Keys, "ca-key.pem"));
        Assert.Equal("", Succeed(Presets + Hosts).Out);
        File.Delete(Path.Join(Keys, Web1 + "tls/agent.pem"));
        Says("1 certificate could not be created", Succeed(Presets + Hosts).Error);
        _now += TimeSpan.FromDays(340);
        Says($"Replace {Server1}tls/agent.pem yourself: it expires soon", Fail(Presets + Hosts));
    }

    [Theory]
    [InlineData("30")]
    [InlineData("-1d")]
    [InlineData("365d")]
    [InlineData("soon")]
    public void a_duration_needs_a_unit(string time) =>
        Assert.Equal(2, Run(Presets + Hosts, "--renew-before", time).ExitCode);

    [Fact]
    public void an_inventory_without_presets_needs_none()
    {
        Says("needs no secrets", Succeed("consul: { version: 1.21.4 }\n" + Hosts).Error);
        Assert.False(Directory.Exists(Keys));
    }

    private static void Says(string expected, string text) => Assert.Contains(expected, text, StringComparison.Ordinal);

    private ProgramResult Succeed(string inventory, params string[] options)
    {
        var ran = Run(inventory, options);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        NoSecretIn(ran);
        return ran;
    }

    private string Fail(string inventory, params string[] options)
    {
        var files = Files();
        var ran = Run(inventory, options);
        Assert.True(ran.ExitCode == 1, ran.Out + ran.Error);
        Assert.Equal(files, Files());
        NoSecretIn(ran);
        return ran.Error;
    }

    private ProgramResult Run(string inventory, params string[] options)
    {
        var file = _directory.Write("prod.yml", "consulgen: 1\n" + inventory);
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var context = new CliContext(TextReader.Null, output, error)
        {
            Clock = new Clock(_now),
            Variable = _variables.GetValueOrDefault,
        };
        var code = CommandRunner.Run(["secrets", file, "-o", Keys, .. options], context);
        return new ProgramResult(code, output.ToString(), error.ToString());
    }

    private void NoSecretIn(ProgramResult ran)
    {
        var secrets = Files().Where(f => f.Key.Split('/') is [.., "secrets", _] or [.., "management.token"]);
        Assert.All(secrets, s => Assert.DoesNotContain(s.Value.Trim(), ran.Out + ran.Error, StringComparison.Ordinal));
    }

    private string Read(string path) => File.ReadAllText(Path.Join(Keys, path));

    /// <summary>With a line feed, as in a host's file.</summary>
    private string SecretOf(string token) => JsonNode.Parse(Read($"acl/dc1/tokens/{token}.json"))!["SecretID"] + "\n";

    /// <summary>Null for files that earlier bundles didn't have.</summary>
    private static string? PathInEarlierBundles(string path) =>
        path.Split('/') switch
        {
            ["gossip_key"] => "secrets/gossip_key",
            ["acl", var primary, "management.token"] => primary + "/management.token",
            ["hosts", var datacenter, var host, "secrets", var secret] when secret != "gossip_key" =>
                $"tokens/{datacenter}/{host}/{secret.Replace("_token", ".token", StringComparison.Ordinal)}",
            [.., var file] when file.EndsWith(".pem", StringComparison.Ordinal) => path.Replace(
                "/rootfs/",
                "/",
                StringComparison.Ordinal
            ),
            _ => null,
        };

    private SortedDictionary<string, string> Files() =>
        new(
            !Directory.Exists(Keys)
                ? []
                : Directory
                    .GetFiles(Keys, "*", SearchOption.AllDirectories)
                    .Where(f => Path.GetFileName(f) != ".lock")
                    .ToDictionary(f => Path.GetRelativePath(Keys, f).Replace('\\', '/'), File.ReadAllText),
            StringComparer.Ordinal
        );

    private sealed class Clock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
