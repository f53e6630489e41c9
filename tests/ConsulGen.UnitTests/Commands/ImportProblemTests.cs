namespace ConsulGen.Tests.Commands;

/// <summary>Each test covers a kind of mistake that import made with a real repository.</summary>
[Collection(CurrentDirectory.Name)]
public class ImportProblemTests
{
    private const string Server = """
        node_name = "oak"
        server = true
        bootstrap_expect = 1
        bind_addr = "10.7.0.1"
        data_dir = "/srv/consul"

        """;

    private sealed record Result(string Notes, string Inventory, string Differences)
    {
        public Compilation Compilation => Inputs.CompileFiles([new SourceText("new.yml", Inventory)], "new");

        public string Todos =>
            string.Join('\n', Compilation.Findings.Where(f => f.Rule == "open-todo").Select(f => f.Message));

        /// <summary>No file of a host shows the release, so the user resolves this to-do.</summary>
        public Result WithKnownRelease =>
            this with
            {
                Inventory = Regex.Replace(Inventory, "# consulgen:todo .* Consul version .*", ""),
            };

        public Agent this[string name] => Compilation.Topology.Agents.Single(a => a.Name == name);
    }

    private static Result Import(params (string Path, string Text)[] files)
    {
        using var scratch = new ScratchDirectory();
        foreach (var (path, text) in files)
            scratch.Write(path, text);
        var import = CurrentDirectory.Run(scratch.Path, "import", ".");
        return new Result(import.Error, import.Out, CurrentDirectory.Run(scratch.Path, "import", ".", "--verify").Out);
    }

    private static void Has(string expected, string text) =>
        Assert.True(text.Contains(expected, StringComparison.Ordinal), $"No \"{expected}\" in:\n{text}");

    [Fact]
    public void a_complete_import_builds() =>
        Assert.NotNull(Import(("a.hcl", Server)).WithKnownRelease.Compilation.Build());

    [Theory]
    [InlineData("hosts/consul/etc/consul.d", "hosts/web/etc/consul.d", "consul")]
    [InlineData("hosts/consul", "hosts/web", "consul")]
    [InlineData("consul/consul.d", "web/consul.d", "consul")]
    [InlineData("a/consul/etc/consul.d", "b/web/etc/consul.d", "server")]
    public void a_directory_consul_is_a_host_if_its_siblings_are(string server, string client, string name)
    {
        var result = Import(
            ($"{server}/consul.hcl", Server.Replace("node_name = \"oak\"", "", StringComparison.Ordinal)),
            ($"{client}/consul.hcl", "data_dir = \"/srv/consul\"\nbind_addr = \"10.7.0.2\"\n")
        );

        Assert.True(result[name].IsServer);
        Assert.False(result["web"].IsServer);
    }

    [Theory]
    [InlineData("oak/etc/consul.d/a.hcl")]
    [InlineData("oak/etc")]
    [InlineData("oak/../oak")]
    public void a_file_is_read_once_if_two_arguments_lead_to_it(string second)
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("oak/etc/consul.d/a.hcl", Server + "service { name = \"web\", port = 80 }");

        var twice = CurrentDirectory.Run(scratch.Path, "import", "oak", second);

        Assert.Equal(CurrentDirectory.Run(scratch.Path, "import", "oak"), twice);
    }

    [Fact]
    public void a_directory_that_the_new_unit_does_not_read_is_a_to_do_and_the_next_step()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("old/oak/etc/consul.d/a.hcl", Server);
        scratch.Write("old/oak/srv/app/consul.d/shop.json", """{"service": {"name": "shop", "port": 80}}""");
        scratch.Write(
            "old/oak/etc/systemd/system/consul.service",
            "[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d -config-dir=/srv/app/consul.d\n"
        );

        var notes = CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "prod.yml").Error;

        Has("consulgen:todo Files that applications write to /srv/app/consul.d", File.ReadAllText(scratch["prod.yml"]));
        Assert.Matches("\nNext, resolve these to-dos in prod.yml.*\n  - Files that .*\n.*\nAfter that, take", notes);
    }

    [Theory]
    [InlineData("", "", "0750")]
    [InlineData("mode = \"0660\"", "", "0750")]
    [InlineData("mode = \"0666\"", "", "0751")]
    [InlineData("mode = \"0660\" group = \"1001\"", "", "0751")]
    [InlineData("", "RuntimeDirectoryMode=0775", "0775")]
    public void those_who_may_use_a_socket_can_enter_its_directory(string socket, string directive, string mode)
    {
        var import = Import(
            ("a.hcl", $"{Server}addresses {{ http = \"unix:///run/consul/http.sock\" }} unix_sockets {{ {socket} }}"),
            ("consul.service", $"[Service]\nUser=consul\nExecStart=/usr/bin/consul agent -config-dir=.\n{directive}")
        );

        var bundle = import.WithKnownRelease.Compilation.Build(vendor: true)!;
        var text = string.Concat(bundle.Files.Select(f => f.Content.Text));

        Assert.Matches($"\nRuntimeDirectoryMode=0?{mode[1..]}\n", text);
        Has($"directory={mode} consul consul /run/consul\n", text);
        Has("directory=0750 consul consul /srv/consul\n", text);
    }

    [Fact]
    public void one_token_with_several_purposes_is_one_secret()
    {
        const string Token = "\"5f0c1a6e-3b7d-4c58-9e21-7a4d8b6f0c33\"";
        var tokens = $"tokens {{ initial_management = {Token} agent = {Token} default = {Token} }}";
        var import = Import(("a.hcl", $"{Server}acl {{ enabled = true default_policy = \"deny\" {tokens} }}"));
        Assert.Equal(["initial_management_token"], import.Compilation.Topology.Secrets.Keys);
        Assert.Contains(import.Compilation.Findings, f => f.Rule == "default-token-is-management");
    }

    [Fact]
    public void a_unit_that_names_its_process_keeps_its_binary()
    {
        const string Unit = "[Service]\nExecStart=@/opt/consul/bin/consul consul agent -config-dir=/etc/consul.d\n";
        var import = Import(("etc/consul.d/a.hcl", Server), ("etc/systemd/system/consul.service", Unit));
        Assert.Equal("/opt/consul/bin/consul", import["oak"].Install.Binary);
    }

    [Theory]
    [InlineData("node_name", "real name of server")]
    [InlineData("bind_addr", "address of oak")]
    [InlineData("data_dir", "data directory of oak")]
    public void an_unknown_value_stops_the_build(string key, string todo)
    {
        var result = Import(("consul.d/a.hcl", Server.Replace(key, "# ", StringComparison.Ordinal))).WithKnownRelease;
        Has(todo, result.Todos);
        Assert.Null(result.Compilation.Build());
    }

    [Fact]
    public void an_unknown_release_stops_the_build() => Has("version of oak", Import(("a.hcl", Server)).Todos);

    [Fact]
    public void unknown_hosts_of_two_datacenters_are_different_machines()
    {
        const string Config = "server = true\nbootstrap_expect = 1\ndatacenter = ";
        var result = Import(("a/server/c.hcl", Config + "\"a\""), ("b/server/c.hcl", Config + "\"b\""));
        Assert.Empty(result.Compilation.Topology.SharedMachines);
    }

    [Theory]
    [InlineData("$zone")]
    [InlineData("${zone}.lan")]
    [InlineData("$1")]
    [InlineData("`cat zone`")]
    [InlineData("[your zone]")]
    [InlineData("<zone>")]
    [InlineData("__ZONE__")]
    public void a_placeholder_is_not_a_value(string text)
    {
        var result = Import(("a.hcl", $"{Server}domain = \"{text}\""));
        Has("`domain` contains", result.Todos);
        Assert.Null(result["oak"].Config["domain"]);
    }

    [Theory]
    [InlineData("site.pp", "'retry_join' => $peers,")]
    [InlineData("user-data", "runcmd:\n- consul agent -ui")]
    [InlineData("init/discovery.conf", "exec consul agent -ui")]
    [InlineData("roles/consul/templates/main.j2", "{{ settings | to_json }}")]
    [InlineData("consul.service.d/more.conf", "[Service]\nUser=app")]
    [InlineData("play.yml", "- vars:\n    consul_datacenter: north")]
    [InlineData("setup.sh", "sed -i s/oak/elm/ /etc/consul.d/a.hcl")]
    [InlineData("cloud.yml", "boot: |\n  sed -i s/oak/elm/ /etc/consul.d/a.hcl")]
    [InlineData("consul.service", "[Service]\nExecStart=/opt/start")]
    [InlineData("compose.yml", "services:\n  oak: { image: hashicorp/consul }")]
    [InlineData("hosts", "[consul_instances]\noak")]
    [InlineData("start.sh", "DC=north\nconsul agent -server -datacenter $DC")]
    [InlineData("consul.d/b.hcl.tpl", "datacenter = \"{{ cfg.dc | default('dc1') }}\"")]
    [InlineData("broken.json", "{ \"retry_join\": [] \"ui\": true }")]
    public void unread_configuration_stops_the_build(string path, string text) =>
        Has(path, Import(("a.hcl", Server), (path, text)).Todos);

    [Fact]
    public void too_many_notes_stop_the_build()
    {
        var reasons = Enumerable.Range(0, 5 * Limits.Findings).Select(i => $"Can't read {i}.json.");
        var import = ImportResult.FromFiles([new SourceText("a.hcl", Server)], unread: reasons);
        Assert.Contains("consulgen:todo Import has too many notes", import.Inventory, StringComparison.Ordinal);
    }

    [Fact]
    public void a_warning_names_all_its_files() =>
        Has("also in: b.pp", Import(("a.pp", "retry_join"), ("b.pp", "retry_join")).Notes);

    [Theory]
    [InlineData("run.sh", "consul agent -bind=$(hostname -i | head -1) -node=oak -server 2>&1")]
    [InlineData("run.sh", "consul agent -node=oak \\\r\n  -server\r\n")]
    [InlineData("run", "#!/bin/sh\nexec consul agent -node=oak -server")]
    [InlineData("a.conf", "[program:a]\ncommand=sh -c \"sleep 1 && consul agent -node=oak -server\"")]
    public void a_command_starts_a_server(string path, string text) =>
        Assert.True(Import((path, text))["oak"].IsServer);

    [Fact]
    public void each_host_has_its_own_environment_file()
    {
        const string Unit = "[Service]\nEnvironmentFile=/etc/default/consul\nExecStart=/usr/bin/consul agent $FLAGS";
        var result = Import(
            ("a/etc/default/consul", "FLAGS=\"-node=oak -server\""),
            ("a/etc/systemd/system/consul.service", Unit),
            ("b/etc/default/consul", "FLAGS=\"-node=elm\""),
            ("b/etc/systemd/system/consul.service", Unit)
        );
        Assert.Equal((true, false, ""), (result["oak"].IsServer, result["elm"].IsServer, result.Differences));
    }

    [Fact]
    public void lost_directives_and_another_directory_are_reported()
    {
        var result = Import(
            ("etc/consul.d/a.hcl", Server),
            (
                "etc/systemd/system/consul.service",
                "[Unit]\nAfter=vpn.service\n[Service]\nExecStartPre=/bin/up\nExecStart=consul agent -config-dir=/etc/b"
            )
        );
        Has("doesn't have this ExecStartPre", result.Inventory);
        Has("After: vpn.service", result.Inventory);
        Has("ExecStartPre is \"/bin/up\"", result.Differences);
        Has("reads /etc/b, but the inventory has the files in /etc/consul.d", result.Todos);
    }

    [Fact]
    public void agents_that_share_a_directory_get_their_own()
    {
        static (string, string) Agent(char n) =>
            (
                $"etc/consul/n{n}.hcl",
                $$"""
                node_name = "n{{n}}" server = true bootstrap_expect = 3 bind_addr = "10.7.0.1" data_dir = "/srv/{{n}}"
                retry_join = ["10.7.0.1:9101", "10.7.0.1:9201", "10.7.0.1:9301"]
                ports { server = 9{{n}}00 serf_lan = 9{{n}}01 serf_wan = -1 http = 9{{n}}02 dns = -1 grpc_tls = -1 }
                """
            );
        Assert.NotNull(Import(Agent('1'), Agent('2'), Agent('3')).WithKnownRelease.Compilation.Build());
    }

    [Theory]
    [InlineData("check { name = \"db\" interval = \"5s\" args = [\"mysql\", \"-pmarker\"] }", true)]
    [InlineData("connect { ca_config { auth_method { params { role_id = \"marker\" } } } }", true)]
    [InlineData("ui_config { metrics_proxy { add_headers { name = \"Cookie\" value = \"marker\" } } }", true)]
    [InlineData("ui_config { metrics_proxy { add_headers { name = \"Host\" value = \"marker\" } } }", false)]
    public void only_secrets_become_references(string config, bool isSecret) =>
        Assert.NotEqual(
            isSecret,
            Import(("a.hcl", Server + config)).Inventory.Contains("marker", StringComparison.Ordinal)
        );

    [Fact]
    public void an_old_script_check_runs_in_a_shell() =>
        Has(
            "args: [/bin/sh, \"-c\", \"df | wc\"]",
            Import(("a.hcl", Server + "check { name = \"df\" script = \"df | wc\" interval = \"5s\" }")).Inventory
        );

    [Fact]
    public void a_check_can_follow_a_service_that_registers_itself()
    {
        const string service = "service { name = \"a\" check { alias_service = \"b\" } }";
        var result = Import(("a.hcl", Server + service)).WithKnownRelease;
        Assert.NotNull(result.Compilation.Build());
    }

    [Fact]
    public void a_server_and_a_client_share_the_other_files()
    {
        var result = Import(
            ("base.hcl", "datacenter = \"north\"\ndata_dir = \"/srv/consul\""),
            ("client.hcl", "server = false"),
            ("server.hcl", "server = true")
        );
        Assert.Equal(("north", "north"), (result["client"].Datacenter, result["server"].Datacenter));
        Has("gives its settings to the 2 agents", result.Inventory);
    }

    [Fact]
    public void the_name_of_a_file_or_of_the_only_directory_is_not_a_node_name()
    {
        const string Config = "server = true\nbind_addr = ";
        var (first, second) = (("old/a.hcl", Config + "\"10.7.0.1\""), ("old/b.hcl", Config + "\"10.7.0.2\""));
        Has("real name of old", Import(first).Todos);
        Has("real name of a, b", Import(first, second).Todos);
    }

    [Fact]
    public void a_program_that_redirects_its_errors_keeps_that_beside_a_log_of_errors()
    {
        const string Program = """
            [program:consul]
            command=/usr/bin/consul agent -config-dir=/etc/consul.d
            redirect_stderr=true
            stderr_logfile=/var/log/consul.err
            """;
        var result = Import(("a.hcl", Server), ("consul.conf", Program));
        Assert.Equal("true", result["oak"].Supervisor.Text("redirect_stderr"));
    }

    [Fact]
    public void an_address_template_with_a_loop_stays()
    {
        const string Template = "{{ range $i := GetPrivateInterfaces }}{{ attr `address` $i }} {{ end }}";
        var result = Import(("a.hcl", $"{Server}client_addr = \"{Template}\""));
        Assert.Equal(Template, result["oak"].Config.Text("client_addr"));
    }

    [Theory]
    [InlineData("site.pp", "retry_join", "site.pp: Import skipped")]
    [InlineData("dev/run.sh", "consul agent -dev", "run.sh: Import skipped")]
    [InlineData("elm/a.hcl", "node_name = \"elm\"\ndata_dir = \"C:/consul\"", "`managed: false`")]
    public void an_incomplete_comparison_fails_without_todos(string path, string text, string reason)
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("old/oak/a.hcl", Server);
        scratch.Write("old/" + path, text);
        var inventory = CurrentDirectory.Run(scratch.Path, "import", "old").Out;
        scratch.Write("new.yml", inventory.Replace("consulgen:todo", "", StringComparison.Ordinal));
        var result = CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml", "--verify");
        Has(reason, result.Error);
        Assert.Equal(1, result.ExitCode);
    }

    [Fact]
    public void drop_ins_override_the_unit_of_their_host()
    {
        const string Unit = "[Service]\nNice=1\nEnvironment=OLD=1\nExecStart=/usr/bin/consul agent -node=elm -ui";
        const string DropIn = "[Service]\nNice=2\nEnvironment=\nExecStart=\nExecStart=/opt/consul agent -node=oak";
        var result = Import(
            ("a/usr/lib/systemd/system/consul.service", Unit),
            ("a/usr/lib/systemd/system/consul.service.d/1.conf", "[Service]\nUser=hidden"),
            ("a/usr/lib/systemd/system/consul.service.d/2.conf", "[Service]\nNice=3"),
            ("a/etc/systemd/system/consul.service.d/1.conf", DropIn),
            ("b/etc/systemd/system/consul.service.d/3.conf", "[Service]\nNice=4")
        );
        Assert.Equal(("/opt/consul", "root"), (result["oak"].Install.Binary, result["oak"].Install.User));
        Has("Service: { Nice: 3 }", result.Inventory);
        Has("3.conf", result.Todos);
        Assert.Empty(result.Differences);
    }

    [Theory]
    [InlineData("a.hcl", Server + "domain = \"$(curl -u me:marker zone)\"")]
    [InlineData("run.sh", "consul agent -server \"-encrypt marker\"")]
    [InlineData("run.sh", "consul agent -server ${KEY:-marker}")]
    [InlineData("a.service", "[Service]\nExecStartPre=/bin/login marker\nExecStart=consul agent -server")]
    public void messages_hide_arguments(string path, string text)
    {
        var result = Import((path, text));
        Assert.DoesNotContain("marker", result.Notes + result.Inventory + result.Differences, StringComparison.Ordinal);
    }

    [Fact]
    public void a_file_name_stays_inside_its_comment()
    {
        var unread = new SourceText("a\nb: [\rc: [\u0085d: [\u2028e: [\u2029f: [.pp", "retry_join");
        var import = ImportResult.FromFiles([new SourceText("a.hcl", Server), unread]);
        Has("f: [.pp", new Result("", import.Inventory, "").Todos);
    }

    [Theory]
    [InlineData("consul.d/a.hcl", "ui = true", "don't show the role of client")]
    [InlineData("consul.d/b.hcl", "server = true\nbootstrap_expect = COUNT", "b.hcl")]
    public void a_client_that_may_be_a_server_stops_the_build(string path, string text, string todo) =>
        Has(todo, Import((path, text), ("consul.d/c.hcl", "log_level = \"info\"")).Todos);

    [Theory]
    [InlineData("-data-dir=\"${DIR}\"")]
    [InlineData("-data-dir ${DIR}")]
    [InlineData("$FLAG")]
    public void a_unit_replaces_variables_without_adding_quotes(string flag)
    {
        const string Unit = "[Service]\nEnvironment=DIR=/srv/a \"FLAG=-data-dir /srv/a\"\nExecStart=consul agent ";
        Assert.Equal("/srv/a", Import(("a.service", Unit + "-node oak " + flag))["oak"].Config.Text("data_dir"));
    }

    [Theory]
    [InlineData("a.service", "[Service]\nUser=app\nExecStart=/bin/sh /opt/run.sh")]
    [InlineData("a.conf", "[program:a]\nuser=app\ncommand=/opt/run.sh")]
    public void a_unit_that_runs_the_start_script_stops_the_build(string path, string text) =>
        Has("lacks its user", Import(("run.sh", "consul agent -server"), (path, text)).Todos);

    [Theory]
    [InlineData("a.service", "[Service]\nExecStart=/usr/bin/podman run consul:1.15 agent -server")]
    public void a_command_that_starts_a_container_stops_the_build(string path, string text) =>
        Has("starts a container", Import((path, text)).Todos);

    [Fact]
    public void a_program_keeps_its_name_and_its_paths()
    {
        var result = Import(("a.conf", "[program: dns]\ncommand=/opt//consul agent -node=oak -config-dir=/opt//conf"));
        var install = result["oak"].Install;
        Assert.Equal(("dns", "/opt/consul", "/opt/conf"), (install.Unit, install.Binary, install.ConfigDir));
    }

    [Fact]
    public void a_program_keeps_its_variables_except_secrets_and_expressions()
    {
        const string Program = """
            [program:consul]
            command=consul agent -server
            environment=GOMAXPROCS=2,NOTE="a, 100%%",CONSUL_HTTP_TOKEN="s3cr3t-1",WHERE="%(here)s"
            """;

        var result = Import(("a.conf", Program));

        Has("""environment: { GOMAXPROCS: "2", NOTE: "a, 100%" }""", result.Inventory);
        Has("contains a secret", result.Todos);
        Has("lacks the variable WHERE", result.Todos);
        Assert.DoesNotContain("s3cr3t", result.Notes + result.Inventory + result.Differences, StringComparison.Ordinal);
    }

    [Fact]
    public void verify_knows_that_true_and_yes_are_the_same_in_a_unit()
    {
        var result = Import(("a.service", "[Service]\nUser=consul\nPrivateTmp=true\nExecStart=consul agent -server"));
        Assert.Empty(result.Differences);
    }

    [Fact]
    public void each_unit_of_a_machine_gets_the_directory_that_it_names()
    {
        const string Unit = "[Service]\nExecStart=consul agent -config-dir=/srv/";
        var result = Import(
            ("old/lib/systemd/system/first.service", Unit + "a"),
            ("old/lib/systemd/system/second.service", Unit + "b"),
            ("old/srv/a/main.hcl", Server),
            ("old/srv/b/main.hcl", "node_name = \"elm\"\ndata_dir = \"/srv/elm\"")
        );
        Assert.Equal(("first", "second"), (result["oak"].Install.Unit, result["elm"].Install.Unit));
    }

    [Fact]
    public void a_file_in_the_directory_of_nomad_is_not_an_agent() =>
        Has("Imported 1 host", Import(("a.hcl", Server), ("etc/nomad/base.hcl", "data_dir = \"/srv/jobs\"")).Notes);

    [Fact]
    public void a_directory_with_the_directories_of_hosts_is_not_a_node_name()
    {
        const string Config = "data_dir = \"/srv/consul\"";
        Has("real name of client", Import(("site/consul/a.hcl", Config), ("site/web/elm/a.hcl", Config)).Todos);
    }

    [Fact]
    public void two_services_with_the_same_id_stop_the_build()
    {
        const string Service = "service { name = \"shop\" port = ";
        var result = Import(("a.hcl", Server), ("b.hcl", Service + "80 }"), ("c.hcl", Service + "81 }"));
        Has("another service with the ID shop", result.Todos);
        Assert.DoesNotContain("overridden", result.Notes, StringComparison.Ordinal);
        Assert.Null(result.WithKnownRelease.Compilation.Build());
    }
}
