namespace ConsulGen.Tests.Commands;

/// <summary><c>lint</c> on a directory with agents' own files.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class LintAgentFilesTests : IDisposable
{
    private const string Key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";

    private readonly ScratchDirectory _scratch = new();

    public LintAgentFilesTests()
    {
        for (var n = 1; n <= 3; n++)
            _scratch.Write(
                $"hosts/s{n}/consul.hcl",
                $"""
                node_name = "s{n}" bind_addr = "10.0.0.{n}" data_dir = "/opt/consul"
                server = true bootstrap_expect = 3 retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
                encrypt = "{Key}"
                """
            );
    }

    public void Dispose() => _scratch.Dispose();

    private ProgramResult Lint(params string[] arguments) =>
        CurrentDirectory.Run(_scratch.Path, ["lint", "--consul-version", "2.1.1", .. arguments]);

    [Theory]
    [InlineData("hosts/s1/web.conf", """{ "service": { "name": "web" } }""", "web.conf")]
    [InlineData("hosts/s1/web.json.new", """{ "service": { "name": "web" } }""", "web.json.new")]
    [InlineData("other/config.json", "\"{'server': True}\"", "config.json")]
    [InlineData(
        "hosts/s1/consul.service",
        "[Unit]\nRestart=always\n[Service]\nExecStart=consul agent -config-dir=.",
        "`Restart`"
    )]
    public void it_says_what_it_has_skipped(string path, string text, string named)
    {
        _scratch.Write(path, text);
        var notes = Lint(path.Split('/')[0]).Error.Split('\n');
        var skipped = notes.Where(note => note.Contains("Not checked", StringComparison.Ordinal));
        Assert.Contains(skipped, note => note.Contains(named, StringComparison.Ordinal));
    }

    [Fact]
    public void a_file_that_each_host_has_gets_one_note()
    {
        for (var n = 1; n <= 3; n++)
            _scratch.Write($"hosts/s{n}/web.conf", """{ "service": { "name": "web" } }""");
        var note = Assert.Single(Lint("hosts").Error.Split('\n'), line => line.Contains("Not checked"));
        Assert.Contains("s1/web.conf:1:1 and 2 other places: ", note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("services: { consul: { image: hashicorp/consul } }")]
    [InlineData("- hosts: all")]
    [InlineData("scrape_configs: []")]
    public void the_yaml_file_of_another_tool_does_not_hide_the_agent(string text)
    {
        _scratch.Write("hosts/s2/other.yml", text);
        _scratch.Write("hosts/s2/x.hcl", "ports { http = 8600 }");
        Assert.Contains("port-collision", Lint("hosts/s2").Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hosts", "3 hosts")]
    [InlineData("hosts/s2", "1 host")]
    [InlineData("hosts/s2/consul.hcl", "1 host")]
    public void right_files_pass(string directory, string hosts) =>
        Assert.EndsWith($"OK: {hosts}, no problems.\n", Lint(directory).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("x.hcl", "\nports { http = 8600 }", "2:16: error port-collision")]
    [InlineData("x.hcl", "\n\nlog_levle = \"warn\"", "3:1: error unknown-agent-key")]
    [InlineData("x.hcl", "ports { http = \"many\" }", "1:16: error wrong-type")]
    [InlineData("x.hcl", "service {\n name = \"a\"\n check { tcp = \"a:1\" } }", "3:10: error check-without-interval")]
    [InlineData("x.json", "{ \"service\": { \"name\": \"a\" \n\"port\": 1 } }", "2:1: error config-syntax")]
    [InlineData("x.hcl", "check { args = [\"$HOME\"\n", "2:1: error config-syntax")]
    [InlineData("x.hcl", "encrypt = \"AAAAAAAAAAAAAAAAAAAAAA==\"", "1:11: error gossip-key-differs")]
    [InlineData("x.hcl", "retry_join = \"10.0.0.2\"", "1:14: error config-syntax")]
    [InlineData("x.hcl", "retry_join = [\"{{ first }}\"]", "1:15: error config-syntax")]
    [InlineData("x.hcl", "check { name = \"a\" script = \"true\" interval = \"1h\" }", "1:20: error config-syntax")]
    [InlineData("x.json", "{ \"logLevel\": \"debug\" }", "1:3: error config-syntax")]
    [InlineData("x.json", "{ \"log_level\": \"debug\", }", "1:25: error config-syntax")]
    [InlineData("x.json", "{ \"Name\": \"web\", \"Port\": 80 }", "1:3: error unknown-agent-key")]
    [InlineData("x.hcl", "services = [{ name = \"a\" }, { name = \"a\" }]", "1:13: error duplicate-service-id")]
    [InlineData("a.hcl", "server = \"overridden\"", "1:10: error config-syntax")]
    public void findings_are_at_their_own_lines(string file, string text, string finding)
    {
        _scratch.Write("hosts/s2/" + file, text);
        var result = Lint("hosts");
        Assert.Contains($"hosts/s2/{file}:{finding}", result.Out, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
    }

    [Theory]
    [InlineData("consul.d", "", false)]
    [InlineData("consul.d", "server = false", true)]
    [InlineData("configs", "", true)]
    public void files_are_one_agent_or_the_guess_is_named(string directory, string role, bool areSeveral)
    {
        _scratch.Write($"a/{directory}/consul.hcl", "data_dir = \"/opt/consul\" bind_addr = \"10.0.0.1\"");
        _scratch.Write($"a/{directory}/server.hcl", "server = true bootstrap_expect = 1 client_addr = \"0.0.0.0\"");
        _scratch.Write($"a/{directory}/client.hcl", "enable_script_checks = true " + role);

        var result = Lint("a");

        Assert.Equal(!areSeveral, result.Out.Contains("remote-script-checks", StringComparison.Ordinal));
        Assert.Equal(areSeveral, Regex.IsMatch(result.Error, "guesses that client.hcl, server.hcl"));
    }

    [Fact]
    public void an_agent_with_an_unreadable_file_gets_only_the_syntax_error()
    {
        const string open = "client_addr = \"0.0.0.0\"";
        _scratch.Write("hosts/s1/open.hcl", open);
        _scratch.Write("hosts/s2/open.hcl", open);
        _scratch.Write("hosts/s2/acl.hcl", "retry_join = [{{ members }}]\nacl { enabled = true }");

        var findings = Regex.Matches(Lint("hosts").Out, @"(?m)^hosts/(\w+).*?: \w+ ([\w-]+):");

        Assert.Equal(["s1 api-without-acl", "s2 config-syntax"], findings.Select(f => $"{f.Groups[1]} {f.Groups[2]}"));
    }

    [Theory]
    [InlineData("", "Type=notify", "s/consul.service:3:1: error override-breaks-agent")]
    [InlineData("retry_join = [\"a\", \"b\"]", "Type=notify", null)]
    [InlineData("retry_join = [\"a\", \"b\"]", "WatchdogSec=30", "3:1: error override-breaks-agent")]
    [InlineData("", "KillSignal=SIGINT\nExecStop=/usr/bin/consul leave", "4:1: warning leave-on-terminate-server")]
    [InlineData("limits { http_max_conns_per_client = 5000 }", "LimitNOFILE=1024", "3:1: error file-limit-too-low")]
    public void rules_about_units_read_the_units(string config, string directives, string? finding)
    {
        _scratch.Write("s/consul.hcl", $"server = true bootstrap_expect = 1 data_dir = \"/opt/consul\" {config}");
        const string start = "ExecStart=/usr/bin/consul agent -bind 10.0.0.1 -config-dir=/etc/consul.d";
        _scratch.Write("s/consul.service", $"[Service]\n{start}\n{directives}\n");

        var found = Lint("s").Out;

        if (finding is null)
            Assert.Equal("", found);
        else
            Assert.Contains(finding, found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bootstrap_expect = 3")]
    [InlineData("")]
    public void no_rule_counts_servers_that_share_a_file(string expect)
    {
        const string common = """
            data_dir = "/opt/consul" node_name = "" bind_addr = "{{ GetInterfaceIP \"eth0\" }}"
            retry_join = ["s1.example.org", "s2.example.org", "s3.example.org"]
            """;
        _scratch.Write("image/client/consul.hcl", common);
        _scratch.Write("image/server/consul.hcl", $"{common}\nserver = true {expect}\nacl {{ enabled = true }}");

        var result = Lint("image");

        Assert.Equal(
            ["agent-without-acl:", "acl-not-enabled:"],
            result.Lines.Where(l => l.StartsWith("image/", StringComparison.Ordinal)).Select(l => l.Split(' ')[2])
        );
        Assert.Contains("help: Give these agents the servers' `acl.enabled`", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void servers_that_all_have_their_files_are_counted()
    {
        var first = File.ReadAllText(_scratch["hosts/s1/consul.hcl"]);
        _scratch.Write("hosts/s4/consul.hcl", first.Replace("1\" ", "4\" ", StringComparison.Ordinal));
        Assert.Contains("even-server-count", Lint("hosts").Out, StringComparison.Ordinal);
    }

    [Fact]
    public void separate_datacenters_can_have_the_same_private_addresses()
    {
        for (var n = 1; n <= 3; n++)
            _scratch.Write(
                $"hosts/t{n}/consul.hcl",
                File.ReadAllText(_scratch[$"hosts/s{n}/consul.hcl"]) + "\ndatacenter = \"dc2\""
            );
        Assert.Equal("", Lint("hosts").Out);
    }

    [Fact]
    public void a_file_of_nomad_is_a_mistake_only_in_the_directory_of_consul()
    {
        const string nomad = "client { enabled = true }";
        _scratch.Write("hosts/s1/worker.hcl", nomad);
        Assert.Equal("", Lint("hosts").Out);

        _scratch.Write("consul.d/consul.hcl", File.ReadAllText(_scratch["hosts/s1/consul.hcl"]));
        _scratch.Write("consul.d/worker.hcl", nomad);
        Assert.Contains("unknown-agent-key", Lint("consul.d").Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nomad.hcl", "", "unknown-agent-key")]
    [InlineData(".hidden.hcl", "", "unknown-agent-key")]
    [InlineData("other.conf", "-config-format=hcl", "can be incomplete")]
    public void no_file_of_the_named_directory_is_skipped_in_silence(string name, string flags, string expected)
    {
        _scratch.Write("s/etc/consul/conf/a.hcl", File.ReadAllText(_scratch["hosts/s1/consul.hcl"]));
        _scratch.Write("s/etc/consul/conf/" + name, "client { enabled = true }");
        var start = $"ExecStart=/usr/bin/consul agent -config-dir=/etc/consul/conf {flags}";
        _scratch.Write("s/etc/systemd/system/consul.service", $"[Service]\nUser=consul\n{start}");

        var ran = Lint("s");

        Assert.Contains(expected, ran.Out + ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ConditionFileNotEmpty=/etc/consul.d/consul.hcl", "", "override-breaks-agent")]
    [InlineData("ConditionFileNotEmpty=/etc/consul.d/consul.hcl\nConditionFileNotEmpty=", "", null)]
    [InlineData("ConditionFileNotEmpty=/etc/consul.d/a.hcl", "-rejoin=1 -node-meta spare", null)]
    [InlineData("", "-log-rotate-bytes 1000", "ignored-agent-key")]
    [InlineData("ConditionPathExists=/etc/vault.d/agent.hcl", "", null)]
    [InlineData("", "-rejoin false", "config-syntax")]
    [InlineData("", "-enable-debug", "config-syntax")]
    [InlineData("", "-data-dir /tmp", "data-in-temporary-directory")]
    public void a_unit_must_fit_its_files(string condition, string flags, string? rule)
    {
        _scratch.Write("s/etc/consul.d/a.hcl", File.ReadAllText(_scratch["hosts/s1/consul.hcl"]));
        var start = $"ExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d {flags}";
        _scratch.Write("s/etc/systemd/system/consul.service", $"[Unit]\n{condition}\n[Service]\nUser=consul\n{start}");

        var result = Lint("s");

        // Other rules can report these files too, but this test isn't about them.
        const string AboutUnits = "config-syntax|data-in-temporary-directory|ignored-agent-key|override-breaks-agent";
        var rules = Regex.Matches(result.Out, $@"(?m)^s/\S+ \w+ ({AboutUnits}):").Select(m => m.Groups[1].Value);
        Assert.Equal(rule is null ? [] : [rule], rules);
        Assert.InRange(result.ExitCode, ExitCode.Ok, ExitCode.GateFails);
    }

    [Fact]
    public void one_json_file_is_an_agent()
    {
        _scratch.Write("agent.json", """{ "server": true, "data_dir": "/opt/consul", "log_level": "LOUD" }""");
        Assert.Contains("error unknown-log-level", Lint("agent.json").Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_mistake_of_all_hosts_is_reported_once_with_help_for_their_files()
    {
        for (var n = 1; n <= 3; n++)
            _scratch.Write(
                $"hosts/s{n}/x.hcl",
                "client_addr = \"0.0.0.0\"\nservices { name = \"a_b\" }\nservices { name = \"c_d\" }"
            );
        var result = Lint("hosts", "--profile", "production");
        Assert.Single(result.Lines, line => line.Contains("api-without-acl", StringComparison.Ordinal));
        Assert.Equal(2, result.Lines.Count(line => line.Contains("service-name-not-dns", StringComparison.Ordinal)));
        Assert.Contains("The same applies to hosts/s2/x.hcl and 1 other file.", result.Out, StringComparison.Ordinal);
        Assert.DoesNotMatch("inventory|ConsulGen|`acl: true`", result.Out);
    }

    [Fact]
    public void datacenters_without_a_primary_get_none_from_consulgen()
    {
        for (var n = 1; n <= 3; n++)
            _scratch.Write(
                $"hosts/s{n}/x.hcl",
                $"datacenter = \"dc{n}\" retry_join_wan = [\"10.0.0.{(n % 3) + 1}\"] connect {{ enabled = true }}"
            );
        var result = Lint("hosts");
        Assert.Contains("Each datacenter is its own primary", result.Out, StringComparison.Ordinal);
        Assert.DoesNotMatch("ConsulGen|has `dc1`", result.Out);
    }

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    [InlineData("sarif")]
    [InlineData("github")]
    [InlineData("gitlab")]
    [InlineData("junit")]
    public void no_format_shows_a_secret(string format)
    {
        _scratch.Write("hosts/s1/a.json", """{ "acl": { "tokens": { "agent": "marker" } }, "colour": 1 }""");
        _scratch.Write("hosts/s1/b.json", """{ "acl": { "tokens": { "agent": "marker-2" } }, "colour": 1 }""");
        _scratch.Write("hosts/s2/a.hcl", """check { name = "a", args = ["redis-cli", "-a", "marker"] }""");
        _scratch.Write("hosts/s3/a.hcl", """check { args = ["redis-cli", "-a", "marker"] ]""");
        _scratch.Write("hosts/s2/b.hcl", "acl { tokens {\nagnet = \"marker\"\n} }");
        _scratch.Write("hosts/s3/b.json", "{ \"acl\": { \"tokens\": {\n\"agent\": \"marker\" \"dns\": \"x\"\n} } }");
        var result = Lint("hosts", "--format", format);
        Assert.Contains("unknown-agent-key", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("marker", result.Out + result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void a_comment_or_a_baseline_hides_a_finding()
    {
        _scratch.Write("hosts/s1/x.hcl", "# consulgen:ignore deprecated-agent-key we know\nui = true");
        Assert.Equal("", Lint("hosts").Out);
        _scratch.Write("hosts/s2/x.hcl", "colour = 1");
        Lint("hosts", "--baseline", "known.json", "--write-baseline");
        Assert.Equal((1, 0), (Lint("hosts").ExitCode, Lint("hosts", "--baseline", "known.json").ExitCode));
    }

    [Theory]
    [InlineData("data_dir = \"/opt/consul\"", true)]
    [InlineData("data_dir = \"/opt/consul\" retry_join = [\"consul.example.org\"]", false)]
    [InlineData("node_name = \"a-part-of-the-settings\"", false)]
    public void a_client_needs_a_join_list_also_without_the_files_of_its_servers(string text, bool isReported)
    {
        _scratch.Write("client/consul.hcl", $"bind_addr = \"10.0.1.1\" {text}");
        var result = Lint("client");
        Assert.Equal(0, result.ExitCode);
        Assert.Equal(isReported, result.Out.Contains("warning no-join-address", StringComparison.Ordinal));
    }

    [Fact]
    public void the_release_decides_which_keys_exist()
    {
        _scratch.Write("hosts/s1/x.hcl", "ui_config { enabled = true }");
        Assert.Equal(0, Lint("hosts").ExitCode);
        Assert.Contains(
            "x.hcl:1:1: error agent-key-version",
            CurrentDirectory.Run(_scratch.Path, "lint", "hosts", "--consul-version", "1.7.3").Out,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void a_directory_without_agents_and_a_fix_are_wrong_usage()
    {
        _scratch.Write("other/notes.txt", "");
        Assert.Equal((2, 2), (Lint("other").ExitCode, Lint("hosts", "--fix").ExitCode));
    }
}
