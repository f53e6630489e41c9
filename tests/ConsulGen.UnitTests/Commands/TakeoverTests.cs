namespace ConsulGen.Tests.Commands;

/// <summary>From the files of a running cluster to its secrets and its bundle.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class TakeoverTests : IDisposable
{
    private const string Key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
    private const string Unit = "[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d\n";
    private const string Server = """
        node_name = "s1"
        server = true
        bootstrap_expect = 1
        bind_addr = "10.0.0.1"
        data_dir = "/srv/consul"

        """;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    private ProgramResult Consulgen(params string[] arguments) => CurrentDirectory.Run(_scratch.Path, arguments);

    private string Read(string path) => File.ReadAllText(_scratch[path]);

    private void Edit(string pattern, string replacement) =>
        _scratch.Write("prod.yml", Regex.Replace(Read("prod.yml"), pattern, replacement));

    /// <summary>Imports and builds. Copied files don't show the release.</summary>
    /// <param name="todo">The pattern of another to-do that the user resolves.</param>
    private ProgramResult Import(string version = "1.21.4", string todo = "^$")
    {
        var import = Consulgen("import", "old", "-o", "prod.yml");
        Edit("# consulgen:todo .* Consul version .*|" + todo, "");
        Edit(@"version: [\d.]+", "version: " + version);
        Build();
        return import;
    }

    private void Build()
    {
        var build = Consulgen("build", "prod.yml");
        Assert.True(build.ExitCode == 0, build.Out + build.Error + Read("prod.yml"));
    }

    private void TakeOverSecrets()
    {
        var result = Consulgen("secrets", "prod.yml", "-o", "secrets", "--from", "old");
        Assert.True(result.ExitCode == 0, result.Error);
    }

    private ProgramResult Verify() => Consulgen("import", "old", "-o", "prod.yml", "--verify", "--quiet");

    [Fact]
    public void an_agent_keeps_its_rights_and_the_unit_of_its_package()
    {
        _scratch.Write("old/s1/etc/consul.d/a.hcl", Server);
        _scratch.Write("old/s1/lib/systemd/system/consul.service", Unit + "SupplementaryGroups=ssl-cert");
        Import();
        const string NewUnit = "output/prod/hosts/dc1/s1/rootfs/etc/systemd/system/consul.service";
        Assert.Contains("SupplementaryGroups=ssl-cert", Read(NewUnit), StringComparison.Ordinal);
        Assert.DoesNotMatch("Protect|Capabilit", Read(NewUnit));
        Assert.Contains("install: external", Read("prod.yml"), StringComparison.Ordinal);
        Assert.Equal(new ProgramResult(0, "", ""), Verify());

        Edit("sandbox: false", "sandbox: true");
        Build();
        Assert.DoesNotContain("Capabilit", Read(NewUnit), StringComparison.Ordinal);
        Assert.Contains(
            "systemd.Service.ProtectSystem is not set in the files",
            Verify().Out,
            StringComparison.Ordinal
        );
        Edit("user: root", "user: consul");
        Assert.Contains(
            "systemd.Service.CapabilityBoundingSet is not set in the files",
            Verify().Out,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("1.21.4", "tls { defaults { ca_file = \"/a\", cert_file = \"/b\", key_file = \"/c\" } }")]
    [InlineData("1.21.4", "tls { https { cert_file = \"/b\", key_file = \"/c\" } }")]
    [InlineData("1.21.4", "ca_path = \"/a\"\ncert_file = \"/b\"\nkey_file = \"/c\"\nverify_outgoing = true")]
    [InlineData("1.7.3", "ca_file = \"/a\"\ncert_file = \"/b\"\nkey_file = \"/c\"\nverify_incoming_rpc = true")]
    public void certificates_stay_on_their_hosts_with_the_same_settings(string version, string tls)
    {
        _scratch.Write("old/s1/a.hcl", Server + tls);
        Import(version);
        Assert.Equal(new ProgramResult(0, "", ""), Verify());
        Assert.DoesNotContain(".pem", Read("output/prod/hosts/dc1/s1/setup.sh"), StringComparison.Ordinal);
    }

    [Fact]
    public void nothing_leads_to_a_new_cluster()
    {
        _scratch.Write("old/s1/a.hcl", $"{Server}encrypt = \"{Key}\"");
        Assert.EndsWith(
            "consulgen secrets prod.yml -o secrets/prod --from old\n",
            Import().Error,
            StringComparison.Ordinal
        );
        Assert.DoesNotMatch("new-cluster|new_cluster=", Read("output/prod/README.md"));
        Assert.DoesNotContain(
            "--new-cluster",
            Consulgen("secrets", "prod.yml", "-o", "secrets").Error,
            StringComparison.Ordinal
        );
        Assert.Equal(2, Consulgen("secrets", "prod.yml", "-o", "secrets", "--new-cluster").ExitCode);
    }

    [Fact]
    public void secrets_keep_their_values_whatever_the_inventory_calls_them()
    {
        const string Acl = "acl { enabled = true, tokens { ";
        _scratch.Write("old/s1/a.hcl", $"{Server}encrypt = \"{Key}\"\n{Acl}master = \"no-uuid\", agent = \"one\" }}}}");
        _scratch.Write(
            "old/c1/a.hcl",
            $$"""
            node_name = "c1" bind_addr = "10.0.1.1" data_dir = "/srv/consul" retry_join = ["10.0.0.1"]
            encrypt = "{{Key}}" enable_local_script_checks = true
            {{Acl}}agent = "two" } }
            service { name = "db" check { interval = "9s" args = ["redis-cli", "-a", "three", "ping"] } }
            """
        );
        Import();
        Edit("args_secret", "redis_password");

        TakeOverSecrets();

        Assert.Equal((Key + "\n", "no-uuid\n"), (Read("secrets/gossip.key"), Read("secrets/management.token")));
        Assert.Equal("one", PlainSecrets.Read(_scratch["secrets"], "tokens.json#dc1.s1.agent"));
        Assert.Equal("two", PlainSecrets.Read(_scratch["secrets"], "tokens.json#dc1.c1.agent"));
        Assert.Equal("three", PlainSecrets.Read(_scratch["secrets"], "values.json#redis_password"));
        Assert.Equal(new ProgramResult(0, "", ""), Consulgen("secrets", "prod.yml", "-o", "secrets", "--quiet"));
    }

    [Fact]
    public void one_secret_of_the_inventory_needs_one_value()
    {
        _scratch.Write("old/s1/a.hcl", $"{Server}encrypt = \"{Key}\"");
        _scratch.Write(
            "old/c1/a.hcl",
            $"node_name = \"c1\" bind_addr = \"10.0.1.1\" data_dir = \"/srv/consul\" encrypt = \"A{Key[1..]}\""
        );
        Consulgen("import", "old", "-o", "prod.yml");
        Edit("(?m)^.*(consulgen:todo|CONSUL_GOSSIP_KEY_2).*$|_2|retry_join: null", "");
        var result = Consulgen("secrets", "prod.yml", "-o", "secrets", "--from", "old");
        Assert.Contains("have different values for gossip.key", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_scratch["secrets/gossip.key"]));
    }

    [Theory]
    [InlineData("redis-cli|-h|db|-a|marker|ping", true)]
    [InlineData("timeout|5|/usr/bin/mysqladmin|-pmarker|ping", true)]
    [InlineData("curl|--user|admin:marker|localhost", true)]
    [InlineData("sh|-c|PGPASSWORD=marker psql -c 'select 1'", true)]
    [InlineData("env|MYSQL_PWD=marker|mysql", true)]
    [InlineData("sh|-c|echo ping && redis-cli -a 'marker' ping", true)]
    [InlineData("sh|-c|redis-cli -a $marker ping", false)]
    [InlineData("sh|-c|redis-cli ping && ls -a marker", false)]
    [InlineData("redis-cli|-p|marker|ping", false)]
    [InlineData("psql|-p|marker", false)]
    public void import_and_lint_find_passwords_in_commands(string command, bool isSecret)
    {
        var args = $"[{string.Join(", ", command.Split('|').Select(word => $"\"{word}\""))}]";
        _scratch.Write("old/s1/a.hcl", $"{Server}check {{ name = \"db\", interval = \"9s\", args = {args} }}");
        Assert.NotEqual(isSecret, Consulgen("import", "old").Out.Contains("marker", StringComparison.Ordinal));

        _scratch.Write(
            "prod.yml",
            "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }\n"
                + $"agent: {{ check: {{ name: db, interval: 9s, args: {args} }} }}"
        );
        var lint = Consulgen("lint", "prod.yml").Out;
        Assert.Equal(isSecret, lint.Contains("plaintext-secret", StringComparison.Ordinal));
        Assert.NotEqual(isSecret, lint.Contains("marker", StringComparison.Ordinal));
    }

    [Fact]
    public void servers_that_were_joined_by_hand_build()
    {
        const string Unit = "[Service]\nExecStart=/usr/local/bin/consul agent -ui -config-dir /etc/consul\n"
            + "KillSignal=SIGINT\nRestart=on-failure\nRestartSec=5";
        for (var n = 1; n <= 3; n++)
        {
            _scratch.Write($"old/node{n}/lib/systemd/system/consul-server.service", Unit);
            _scratch.Write(
                $"old/node{n}/etc/consul/server.json",
                $$"""
                { "data_dir": "/data/consul/data", "log_file": "/data/consul/log/consul.log", "node_name": "node{{n}}",
                  "server": true, "bootstrap_expect": 3, "client_addr": "0.0.0.0", "advertise_addr": "172.16.0.{{n}}" }
                """
            );
        }

        Import("1.8.4");
    }

    [Fact]
    public void agents_that_are_only_command_lines_build()
    {
        const string Flags = "-data-dir=/tmp/consul -enable-script-checks=true -config-dir=/etc/consul.d";
        _scratch.Write("old/n1/run", $"consul agent -server -bootstrap-expect=1 -node=one -bind=172.20.20.10 {Flags}");
        _scratch.Write("old/n2/run", $"consul agent -node=two -bind=172.20.20.11 {Flags}");
        Import("1.1.0", "# consulgen:todo .* missing from the import.*");
    }

    [Fact]
    public void servers_under_supervisor_build()
    {
        for (var n = 1; n <= 3; n++)
        {
            _scratch.Write(
                $"old/s{n}/etc/supervisord.d/consul.ini",
                "[program:consul]\ncommand=/opt/app/consul/consul agent -server -data-dir=/data/data/consul/ "
                    + $"-node=192e168e1e{n} -bind=192.168.1.{n} -bootstrap-expect=3 -config-dir=/opt/app/consul/config/"
                    + "\nprocess_name=%(program_name)s\nautorestart=true ; always\nuser=root ; risky\nstopsignal=QUIT"
            );
            _scratch.Write(
                $"old/s{n}/opt/app/consul/config/auth.hcl",
                "{ \"acl\": { \"enabled\": true, // on\n \"tokens\": { \"master\": \"no-uuid\" } } }"
            );
            _scratch.Write($"old/s{n}/opt/app/consul/config/ha.hcl", "retry_join = [\"192.168.1.1\"] # others");
        }

        Import("1.7.3");
        TakeOverSecrets();
        Assert.Equal(new ProgramResult(0, "", ""), Verify());
    }

    [Fact]
    public void servers_on_one_machine_build()
    {
        for (var n = 1; n <= 3; n++)
        {
            _scratch.Write(
                $"old/lib/systemd/system/consul-server{n}.service",
                $"[Service]\nUser=consul\nExecStart=/usr/local/bin/consul agent -config-dir=/data/consul/s{n}/config"
            );
            _scratch.Write(
                $"old/data/consul/s{n}/config/config.json",
                $$"""
                { "node_name": "s{{n}}", "bind_addr": "10.0.0.1", "data_dir": "/data/consul/s{{n}}/data",
                  "server": true, "bootstrap_expect": 3, "encrypt": "{{Key}}",
                  "retry_join": ["10.0.0.1:18301", "10.0.0.1:28301", "10.0.0.1:38301"],
                  "ports": { "http": {{n}}8500, "dns": {{n}}8600, "serf_lan": {{n}}8301, "serf_wan": {{n}}8302,
                    "server": {{n}}8300, "grpc": {{n}}8400 },
                  "acl": { "enabled": true, "default_policy": "deny", "tokens": { "master": "a", "agent": "a" } } }
                """
            );
        }

        Import("1.6.0");
        TakeOverSecrets();
        Assert.Equal(new ProgramResult(0, "", ""), Verify());
    }

    [Fact]
    public void a_collected_host_gets_no_file_of_another()
    {
        _scratch.Write($"old/s1/{CollectedHost.FactsFile}", "{}");
        _scratch.Write("old/s1/rootfs/a.hcl", "node_meta { other = \"file-of-s1\" }");
        _scratch.Write("old/c1/rootfs/b.hcl", "node_meta { own = \"file-of-c1\" }");
        _scratch.Write(
            $"old/c1/{CollectedHost.FactsFile}",
            """
            { "agents": [{ "args": ["consul", "agent", "-config-file=/b.hcl",
              "-config-file=/../../s1/rootfs/a.hcl"] }] }
            """
        );

        var inventory = Consulgen("import", "old").Out;

        Assert.Contains("file-of-c1", inventory, StringComparison.Ordinal);
        Assert.DoesNotContain("file-of-s1", inventory, StringComparison.Ordinal);
    }

    [Fact]
    public void agents_of_another_cluster_stop_the_build()
    {
        foreach (var (name, address) in new[] { ("prod1", "10.0.0.1"), ("staging1", "10.9.0.1") })
            _scratch.Write(
                $"old/{name}/{CollectedHost.FactsFile}",
                $$"""
                { "hostname": "{{name}}", "agents": [{ "version": "1.21.4", "members": { "{{name}}": "{{address}}" },
                  "args": ["consul", "agent", "-server", "-data-dir=/srv/consul"] }] }
                """
            );

        var inventory = Consulgen("import", "old").Out;

        // The saved members can't prove that staging1 isn't a member, so the to-do says how to find out.
        Assert.Contains("todo staging1 may belong to another cluster than prod1", inventory, StringComparison.Ordinal);
        Assert.Contains("To check, run `consul members` there", inventory, StringComparison.Ordinal);
    }
}
