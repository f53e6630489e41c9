using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace ConsulGen.Tests.Commands;

/// <summary>What the directory of secrets contains, and whose it is.</summary>
[SupportedOSPlatform("linux")]
public sealed class SecretsTests : SecretsFixture
{
    private const string Separate = $$"""
        federation: none
        {{Secured}}  dc2: { servers: { hosts: { server2: { address: 10.2.0.1 } } } }

        """;

    public static TheoryData<string> Examples => [.. Repository.Inventories];

    [Fact]
    public void a_sync_ignores_only_that_it_is_unsupported()
    {
        Assert.False(NativeMethods.TrySync("/dev/null", wholeFileSystem: false));
        if (OperatingSystem.IsLinux())
            Assert.Throws<IOException>(() => NativeMethods.TrySync(Scratch["missing"], wholeFileSystem: false));
    }

    [Fact]
    public void a_new_cluster_gets_everything_once()
    {
        var first = Succeed(Secured, "--new-cluster");
        Says("created     certificate of server1, web1, web2", first.Out);
        Says($"prod.yml --secrets {Keys}\n", first.Error);
        var index = JsonNode.Parse(Read("index.json"))!;
        Assert.Equal("prod", (string)index["cluster"]!);
        Assert.Equal("2027-12-23T00:00:00Z", (string)index["secrets"]!["hosts/dc1/web1.pem"]!["expires"]!);
        Assert.All(index["secrets"]!.AsObject(), entry =>
            Assert.Equal(
                Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Read(entry.Key)))),
                (string)entry.Value!["sha256"]!
            )
        );

        var files = Files();
        Now += TimeSpan.FromDays(290);
        Assert.Equal("", Succeed(Secured).Out);
        Assert.Equal(files, Files());
    }

    [Theory]
    [MemberData(nameof(Examples))]
    public void each_value_exists_once_and_each_host_finds_its_own(string example)
    {
        var path = Repository.PathOf($"inventories/{example}.yml");
        var ran = Tool.Run("secrets", path, "-o", Keys, "--new-cluster");
        Assert.True(ran.ExitCode == 0, ran.Error);
        var values = Files().Values.SelectMany(text => SecretValue().Matches(text)).Select(m => m.Value).ToList();
        Assert.Equal(values.Distinct(), values);
        var topology = Inputs.CompileFile(path).Topology;
        foreach (var host in topology.Hosts)
            foreach (var copy in topology.RequiredSecrets.For(host))
            {
                var directory = Path.Join(Keys, topology.RequiredSecrets.ClusterOf(host).Directory);
                Assert.NotEmpty(PlainSecrets.Read(directory, copy.Reference.Text));
                Assert.NotEqual(SecretFiles.CaKey, copy.Reference.Text);
            }
    }

    [Fact]
    public void a_running_cluster_gets_no_second_ca_or_key()
    {
        var refused = Fail(Secured);
        Says("lacks: gossip.key, management.token, ca.pem.", refused);
        Says("--from DIRECTORY", refused);
        Assert.False(Directory.Exists(Keys));
        var unmanaged = Edit(Secured, "servers: { hosts", "servers: { managed: false, hosts");
        Assert.DoesNotContain("--new-cluster", Fail(unmanaged), StringComparison.Ordinal);
    }

    [Fact]
    public void new_cluster_works_only_on_a_new_directory()
    {
        Succeed(Secured, "--new-cluster");
        Delete("ca.pem", "ca-key.pem");
        Assert.Equal($"consulgen: {Keys}/ca.pem is missing. Restore it from Git or from a backup.\n", Fail(Secured));
        Says("already has the secrets of prod", Fail(Secured, "--new-cluster"));
        Delete("index.json");
        Says("index.json is missing", Fail(Secured, "--new-cluster"));
    }

    [Fact]
    public void a_cluster_gets_the_secrets_of_what_it_turns_on_and_keeps_those_of_what_it_turns_off()
    {
        Succeed(Version + "gossip: {}\n" + Hosts, "--new-cluster");
        var key = Read("gossip.key");
        Says("created     CA", Succeed(Version + "tls: {}\n" + Hosts).Out);
        Says("created     management.token", Succeed(Secured).Out);
        Assert.Equal(key, Read("gossip.key"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("--check")]
    [InlineData("--new-cluster")]
    public void another_cluster_cannot_use_the_directory(string option)
    {
        Succeed(Secured, "--new-cluster");
        string[] options = option == "" ? [] : [option];
        Says("has the secrets of prod, and this inventory is staging", Fail("name: staging\n" + Secured, options));
        Says("has the secrets of prod", Fail("name: staging\n" + Separate, options));
    }

    [Fact]
    public void separate_clusters_share_nothing()
    {
        Succeed(Separate, "--new-cluster");
        Assert.All(["gossip.key", "management.token", "ca.pem"], reference =>
            Assert.NotEqual(Read("dc1/" + reference), Read("dc2/" + reference))
        );
        Assert.DoesNotContain($"{JsonNode.Parse(Read("dc1/index.json"))!["id"]}", Read("dc2/index.json").Split('"'));
        Assert.Equal(2, Secrets(Separate, "--rotate", "gossip.key").ExitCode);
        Assert.Equal("rotated     gossip.key in dc2\n", Succeed(Separate, "--rotate", "dc2/gossip.key").Out);
        Says("Move the files", Fail(Secured, "--new-cluster"));

        var (third, files) = (
            Separate + "  dc3: { servers: { hosts: { server3: { address: 10.3.0.1 } } } }\n",
            Files()
        );
        Says("dc3 lacks", Fail(third));
        Succeed(third, "--new-cluster");
        Assert.All(ChangedSince(files), file => Assert.StartsWith("dc3/", file, StringComparison.Ordinal));
    }

    [Fact]
    public void prometheus_has_a_certificate_of_each_separate_cluster()
    {
        var inventory =
            "agent: { client_addr: 0.0.0.0, tls: { https: { verify_incoming: true } } }\n"
            + "prometheus: { scrape_agents: true }\n"
            + Edit(Separate, "tls: {}", "tls: { https: true }");
        var scrape = Inputs.Build(inventory).Text("prometheus/prometheus.yml");
        Assert.All(Inputs.Compile(inventory).Topology.RequiredSecrets.Clusters, cluster =>
        {
            var path = $"/etc/prometheus/consul-inventory/consul-client-{cluster.Directory}.pem";
            Assert.Contains(new SecretCopy(new("prometheus.pem"), path), cluster.Prometheus);
            Says(path, scrape);
        });
    }

    [Fact]
    public void only_what_the_command_created_for_a_removed_host_is_deleted()
    {
        Succeed(Secured, "--new-cluster");
        Write("hosts/dc1/web2.txt", "mine");
        var files = Files();
        Assert.Equal(
            ["deleted     certificate of web2", "deleted     ACL token of dc1.web2.agent"],
            Succeed(Edit(Secured, "[1:2]", "[1:1]"), "--drop-previous", "unused").Lines
        );
        Assert.Equal(["hosts/dc1/web2-key.pem", "hosts/dc1/web2.pem", "index.json"], ChangedSince(files));
    }

    [Fact]
    public void a_hosts_certificate_is_not_the_key_of_another_host()
    {
        var inventory = Edit(Secured, "\"web[1:2]\"", "web1-key: { address: 10.0.1.9 }, \"web[1:2]\"");
        Succeed(inventory, "--new-cluster");
        Assert.Equal("", Succeed(inventory).Out);
    }

    [Fact]
    public void a_running_cluster_keeps_its_secrets()
    {
        var old = CreateElsewhere(Secured, "old");
        Says("has the secrets of prod", Fail("name: staging\n" + Secured, "--from", old));
        var before = Files(old);
        before.Remove(PlainSecrets.FileOf(old, "tokens.json#dc1.web1.agent"), out var tokens);
        File.Delete(old + "/index.json");
        File.Move(old + "/ca.pem", old + "/consul-agent-ca.pem");
        File.Move(old + "/ca-key.pem", old + "/consul-agent-ca-key.pem");

        Assert.DoesNotContain("created", Succeed(Secured, "--from", old).Out, StringComparison.Ordinal);
        Assert.Equal(["index.json", FindFile("tokens/")], ChangedSince(before));
        Assert.Equal(tokens, Files()[FindFile("tokens/")]);
        Assert.Equal("", Succeed(Secured, "--from", old).Out);
        File.WriteAllText(old + "/gossip.key", Key + "\n");
        Says($"{old}/gossip.key has another value", Fail(Secured, "--from", old));
    }

    [Fact]
    public void tokens_that_the_user_has_put_into_the_directory_are_kept_and_encrypted()
    {
        Write("tokens.json", $$"""{ "dc1.web1.agent": "{{Uuid}}" }""");
        Succeed(Secured, "--new-cluster", "--from", Keys);
        Assert.Equal(Uuid, Read("tokens.json#dc1.web1.agent"));

        Succeed(Secured, "--vault-password-file", Scratch.Write("password", "correct horse"));
        Assert.All(Files().Values, text => Assert.DoesNotContain(Uuid, text, StringComparison.Ordinal));
    }

    [Fact]
    public void variables_of_the_inventory_are_read()
    {
        const string Inventory = $$"""
            secrets:
              gossip_key: { env: MY_KEY }
              license: { env: MY_LICENSE }
              mine: { file: /etc/mine }
            agent:
              encrypt: { secret: gossip_key }
              http_config: { response_headers: { a: { secret: license }, b: { secret: mine } } }
            {{Version}}{{Hosts}}
            """;
        Says("Set MY_LICENSE in the environment", Fail(Inventory, "--new-cluster"));
        (Variables["MY_LICENSE"], Variables["MY_KEY"]) = ("0123", "no key");
        Says("MY_KEY gives a value that is not a gossip key", Fail(Inventory));
        Variables["MY_KEY"] = Key;
        Succeed(Inventory);
        Assert.Equal((Key, "0123"), (Read("gossip.key"), Read("values.json#license")));
        Assert.DoesNotContain(
            Convert.ToHexStringLower(SHA256.HashData("0123"u8)),
            Read("index.json"),
            StringComparison.Ordinal
        );

        Variables.Clear();
        Assert.Equal("", Succeed(Inventory).Out);
    }

    [Fact]
    public void agents_with_one_variable_share_a_token()
    {
        Variables["AGENT"] = Uuid;
        Succeed("secrets: { agent_token: { env: AGENT } }\n" + Secured, "--new-cluster");
        var tokens = JsonNode.Parse(Read(FindFile("tokens/")))!.AsObject();
        Assert.Equal(["AGENT", "servers.recovery"], tokens.Select(token => token.Key));
        Assert.Equal(Uuid, (string)tokens["AGENT"]!);
    }

    [ConditionalFact(Needs.Unix)]
    public void only_secrets_runs_the_command_of_a_secret()
    {
        const string Inventory = "secrets: { gossip_key: { command: [./print, key] } }\n" + Secured;
        File.SetUnixFileMode(Scratch.Write("print", "#!/bin/sh\ntouch ran\ncat \"$1\"\n"), (UnixFileMode)0b111_000_000);
        var file = Scratch.Write("prod.yml", Inventory);
        Assert.Equal(0, Tool.Run("lint", file).ExitCode);
        Assert.Equal(0, Tool.Run("build", file, "-o", Scratch["output"]).ExitCode);
        Assert.Equal(0, Tool.Run("plan", file, file).ExitCode);
        Fail(Inventory, "--check");
        Assert.False(File.Exists(Scratch["ran"]));

        Says("The command of the secret gossip_key failed with exit code 1", Fail(Inventory, "--new-cluster"));
        Scratch.Write("key", Key + "\n");
        Succeed(Inventory, "--new-cluster");
        Assert.Equal(Key, Read("gossip.key"));
    }

    [Fact]
    public void each_host_is_told_where_its_secrets_go()
    {
        const string Inventory = """
            consul: { version: 1.21.4 }
            acl: {}
            secrets: { vip_password: { file: /etc/vip }, agent_token: { file: "/etc/${node_name}.token" } }
            datacenters:
              dc1:
                servers: { backup: { token_file: /etc/backup.token }, hosts: { s1: { address: 10.0.0.1 } } }
                load_balancers:
                  vip: 10.0.0.9
                  listeners: { servers: [server] }
                  hosts: { "lb[1:2]": { address: "10.0.0.1[1:2]" } }
            """;
        Succeed(Inventory, "--new-cluster");
        Assert.Equal(8, Read("values.json#vip_password").Length);
        var bundle = Inputs.Build(Inventory, vendor: true);
        var balancer = bundle.Text("hosts/dc1/lb2/install.conf");
        Says("source=values.json#vip_password rootfs/etc/vip\n", balancer);
        Says("secret_file=0600 root root consul-keepalived.service /etc/vip\n", balancer);
        var server = bundle.Text("hosts/dc1/s1/install.conf");
        Says("source=tokens.json#dc1.s1.agent rootfs/etc/s1.token\n", server);
        Says("source=tokens.json#snapshots rootfs/etc/backup.token\n", server);
        Says("secret_file=0600 root root reload /etc/backup.token\n", server);
    }

    [Theory]
    [InlineData("1.5.3")]
    [InlineData("1.14.11")]
    [InlineData("1.15.10")]
    [InlineData("1.16.6")]
    [InlineData("1.21.4")]
    public void the_default_token_can_only_read(string version)
    {
        var inventory = $$"""
            consul: { version: {{version}} }
            acl: {}
            services: { web: { port: 80, connect: { sidecar_service: {} } } }
            agent:
              connect: { enabled: true }
              services: [{ name: db, port: 5432 }]
              checks: [{ name: disk, ttl: 10s }]
            {{Hosts}}
            """;
        var tokens = Inputs.Compile(inventory).Topology.RequiredSecrets.Acl[0].Tokens;
        var defaults = tokens.Where(t => t.Name.EndsWith(".default", StringComparison.Ordinal));
        Assert.All(defaults, t => Assert.Equal(("dns", 0), (string.Join(' ', t.Policies), t.NodeIdentities.Count)));
        Assert.Superset(
            new HashSet<string> { "service-db", "service-web", "service-web-sidecar-proxy" },
            tokens.Single(t => t.Name == "dc1.web1.agent").Policies.ToHashSet()
        );
    }

    [ConditionalFact(Needs.Unix)]
    public void secrets_are_for_their_owner_only()
    {
        Succeed(Secured, "--new-cluster");
        Assert.All(Directory.GetFileSystemEntries(Keys, "*", SearchOption.AllDirectories).Append(Keys), f =>
            Assert.Equal((f, default(UnixFileMode)), (f, File.GetUnixFileMode(f) & (UnixFileMode)0b000_111_111))
        );
        File.SetUnixFileMode(Keys, File.GetUnixFileMode(Keys) | UnixFileMode.GroupExecute);
        Says($"chmod 700 {Keys}", Fail(Secured));
    }

    [Fact]
    public void a_second_run_at_the_same_time_is_refused()
    {
        Succeed(Secured, "--new-cluster");
        using var first = new SecretsDirectory(Keys, isEncrypted: false);
        string[] command = [.. Tool.Program, "secrets", Scratch["prod.yml"], "-o", Keys, "--rotate", "gossip.key"];
        var second = Run.Program(command[0], command[1..]);
        Assert.Equal(1, second.ExitCode);
        Says("Another run of consulgen", second.Error);
    }

    [ConditionalFact(Needs.Linux)]
    public void its_lock_is_gone_afterwards_and_never_follows_a_link()
    {
        Succeed(Secured, "--new-cluster");
        Assert.DoesNotContain(".lock", Files().Keys);

        File.CreateSymbolicLink(Path.Join(Keys, ".lock"), Scratch.Write("other", "mine"));
        var second = Secrets(Secured);
        Assert.Equal(2, second.ExitCode);
        Says("is a symbolic link", second.Error);
        Assert.Equal("mine", File.ReadAllText(Scratch["other"]));
    }

    [ConditionalFact(Needs.Linux)]
    public void no_secret_is_written_through_a_linked_directory()
    {
        Succeed(Secured, "--new-cluster");
        Directory.Move(Path.Join(Keys, "tokens"), Scratch["other"]);
        Directory.CreateSymbolicLink(Path.Join(Keys, "tokens"), Scratch["other"]);

        Says("is a symbolic link", Secrets(Secured, "--rotate", "dc1.web1.agent").Error);
        Assert.Single(Directory.GetFiles(Scratch["other"]));
    }

    [Fact]
    public void the_index_cannot_name_a_foreign_file()
    {
        Succeed(Secured, "--new-cluster");
        File.WriteAllText(Path.Join(Keys, "notes.json"), "{}");
        var index = JsonNode.Parse(Read("index.json"))!;
        var entry = index["secrets"]!["tokens.json#dc1.web1.agent"]!.DeepClone();
        entry["file"] = "notes.json";
        index["secrets"]!["tokens.json#unused"] = entry;
        File.WriteAllText(Path.Join(Keys, "index.json"), index.ToJsonString());

        Says("index.json is damaged", Secrets(Secured).Error);
        Assert.True(File.Exists(Path.Join(Keys, "notes.json")));
    }

    [Fact]
    public void no_secret_gets_into_a_bundle()
    {
        var inventory = Scratch.Write("prod.yml", Secured);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", Scratch["output"]).ExitCode);
        var refused = Tool.Run("secrets", inventory, "-o", Scratch["output/prod/deep/keys"], "--new-cluster");
        Assert.True(refused.ExitCode == 1, refused.Error);
        Says("must not contain secrets", refused.Error);
        Assert.False(Directory.Exists(Scratch["output/prod/deep"]));
    }

    [Theory]
    [InlineData("--renew-before", "30")]
    [InlineData("--renew-before", "365d")]
    [InlineData("--rotate", "gossip")]
    [InlineData("--activate", "gossip.key")]
    [InlineData("--cancel", "all")]
    [InlineData("--activate=ca", "--cancel=ca")]
    [InlineData("--check", "--from=.")]
    [InlineData("--check", "--new-cluster")]
    public void wrong_options_are_refused(string first, string second) =>
        Assert.Equal(2, Secrets(Secured, first, second).ExitCode);

    [Theory]
    [InlineData("")]
    [InlineData("tls: { certificates: external }\n")]
    public void some_inventories_need_none(string presets)
    {
        Says("needs no secrets", Succeed(Version + presets + Hosts).Error);
        Assert.False(Directory.Exists(Keys));
        var conf = Inputs.Build(presets + Hosts, vendor: true).Text("hosts/dc1/web1/install.conf");
        Assert.DoesNotContain("source=", conf, StringComparison.Ordinal);
    }

    [Fact]
    public void a_directory_that_already_exists_is_hidden_from_git_too()
    {
        Write("notes.txt", "");
        Delete("notes.txt");
        Succeed(Secured, "--new-cluster");
        Assert.Contains("*", File.ReadAllLines(Keys + "/.gitignore"));

        File.WriteAllText(Keys + "/.gitignore", "*.key\n");
        Succeed(Edit(Secured, "[1:2]", "[1:3]"));
        Assert.Equal("*.key\n", File.ReadAllText(Keys + "/.gitignore"));
    }

    [Fact]
    public void the_contract_says_where_the_secrets_of_the_mesh_ca_are()
    {
        const string Inventory = $$"""
            secrets: { vault: { env: VAULT_TOKEN } }
            agent:
              connect:
                ca_provider: vault
                ca_config:
                  { address: "https://v:8200", root_pki_path: a, intermediate_pki_path: b, token: { secret: vault } }
            {{Secured}}
            """;
        Variables["VAULT_TOKEN"] = Uuid;
        Succeed(Inventory, "--new-cluster");

        var (key, location) = Assert.Single(FindMeshCaSecrets(Inventory)!.AsObject());
        Assert.Equal(("token", Uuid), (key, Read((string)location!["secret"]!)));
        Assert.Null(FindMeshCaSecrets(Secured));

        static JsonNode? FindMeshCaSecrets(string inventory) =>
            JsonNode.Parse(ContractWriter.Write(Inputs.Compile(inventory).Topology))!["clusters"]![0]![
                "mesh_ca_secrets"
            ];
    }

    [ConditionalFact("git", "ansible-vault")]
    public void the_directory_can_live_in_git()
    {
        Assert.Equal(0, Run.Program("git", ["init", "-q", Scratch.Path]).ExitCode);
        Assert.Equal("", Succeed(Secured, "--new-cluster", "--quiet").Error);
        Assert.Equal("", ListUntracked());
        File.Delete(Keys + "/.gitignore");
        Succeed(Secured, "--quiet");
        Assert.Equal("", ListUntracked());

        string[] vault = ["--vault-password-file", Scratch.Write("password", "correct horse\n"), "--quiet"];
        var key = Read("gossip.key");
        Says("Git would commit the Vault password", Fail(Secured, vault[..2]));
        Scratch.Write(".gitignore", "/password\n");
        Assert.Equal(new ProgramResult(0, "encrypted   8 files\n", ""), Succeed(Secured, vault));
        Says("gossip.key", ListUntracked());
        var files = Files();
        Assert.All(files.Where(f => f.Key != "index.json"), f => Assert.DoesNotMatch(SecretValue(), f.Value));
        Assert.Equal(key + "\n", Run.Program("ansible-vault", ["view", .. vault[..2], Keys + "/gossip.key"]).Out);
        Says("gossip.key is encrypted. Add --vault-password-file", Fail(Secured));
        Succeed(Secured, "--check");

        // As after a checkout.
        File.SetUnixFileMode(Keys, (UnixFileMode)0b111_101_101);
        var more = Edit(Secured, "[1:2]", "[1:3]");
        Succeed(more, vault);
        Assert.Equal(
            ["hosts/dc1/web3-key.pem", "hosts/dc1/web3.pem", "index.json", FileOf("tokens.json#dc1.web3.agent")],
            ChangedSince(files)
        );
        (files, Now) = (Files(), Now.AddDays(350));
        Succeed(more, vault);
        Assert.DoesNotContain(ChangedSince(files), f => f.EndsWith("-key.pem", StringComparison.Ordinal));
        Scratch.Write("password", "wrong\n");
        Says("The Vault password is wrong", Fail(more, vault[..2]));

        string ListUntracked() =>
            Run.Program("git", ["-C", Keys, "ls-files", "--others", "--exclude-standard"]).Out;
    }
}
