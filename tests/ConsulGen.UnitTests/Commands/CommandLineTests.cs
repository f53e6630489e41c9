namespace ConsulGen.Tests.Commands;

public sealed class CommandLineTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("--help")]
    [InlineData("--version")]
    [InlineData("version")]
    [InlineData("help", "build")]
    [InlineData("build", "-h")]
    [InlineData("build", "a.yml", "--check", "--help")]
    [InlineData("-h")]
    [InlineData("explain")]
    [InlineData("schema")]
    public void reference_commands_succeed(params string[] args)
    {
        var result = Tool.Run(args);
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.NotEmpty(result.Out);
    }

    [Fact]
    public void the_version_is_that_of_the_project_with_commit_and_kind()
    {
        var number = System
            .Xml.Linq.XDocument.Load(Repository.PathOf("Directory.Build.props"))
            .Descendants("Version")
            .Single()
            .Value;
        Assert.Matches(
            $@"^consulgen {System.Text.RegularExpressions.Regex.Escape(number)} "
                + $@"\((commit [0-9a-f]{{40}}, )?(native AOT|ReadyToRun|JIT)\)\n$",
            Tool.Run("--version").Out
        );
    }

    [Theory]
    [InlineData("inspect", "--host", "server1", 0)]
    [InlineData("inspect", "--host", "-1", 2)]
    [InlineData("lint", "--format", "json", 0)]
    [InlineData("lint", "--format", "", 2)]
    public void an_option_means_the_same_in_each_form(string command, string option, string value, int code)
    {
        var path = _scratch.Write(
            "x.yml",
            "consul: { version: 2.1.0 }\n"
                + "datacenters: { dc1: { servers: { hosts: { 'server[1:3]': { address: '10.0.0.[1:3]' } } } } }"
        );
        var expected = Tool.Run(command, path, option, value);
        Assert.Equal(code, expected.ExitCode);
        Assert.Equal(expected, Tool.Run(command, option, value, path));
        Assert.Equal(expected, Tool.Run(command, $"{option}={value}", path));
        Assert.Equal(expected, Tool.Run(command, path, $"{option}={value}"));
    }

    [Fact]
    public void each_command_has_its_own_help() =>
        Assert.All(AllCommands.Usage().Commands, command =>
            Assert.Matches($@"Usage: consulgen {command.Name}\b", Tool.Run("help", command.Name).Out)
        );

    [Theory]
    [InlineData("unknown verb", "frobnicate")]
    [InlineData("help of an unknown verb", "help", "frobnicate")]
    [InlineData("no such shell", "completion", "tcsh")]
    [InlineData("unknown option", "lint", "--no-such-option", "x.yml")]
    [InlineData("no such file", "lint", "/no/such/file.yml")]
    [InlineData("no such format", "lint", "--format", "xml", "/no/such/file.yml")]
    [InlineData("no such rule", "explain", "even-servers")]
    [InlineData("no such preset", "init", "/nowhere", "--preset", "huge")]
    [InlineData("a second inventory", "build", "--check", "a.yml", "b.yml")]
    [InlineData("a second one behind an option", "build", "a.yml", "-o", "out", "b.yml")]
    [InlineData("a second one behind letters", "build", "a.yml", "-qo", "out", "b.yml")]
    [InlineData("a third inventory", "plan", "a.yml", "--format=text", "b.yml", "--", "--c.yml")]
    [InlineData("something where nothing is taken", "man", "x")]
    public void wrong_usage_exits_with_2(string why, params string[] args)
    {
        var result = Tool.Run(args);
        Assert.Equal((why, 2, ""), (why, result.ExitCode, result.Out));
        Assert.NotEmpty(result.Error);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: [1, 2\nb: 3")]
    [InlineData("a: b: c")]
    [InlineData("\t- x")]
    [InlineData("- a list")]
    [InlineData("")]
    [InlineData("a: *b")]
    [InlineData("a: 1\n---\nb: 2\n")]
    [InlineData("\"\\")]
    [InlineData("{[}: x")]
    public void invalid_yaml_exits_with_2_and_a_position(string yaml)
    {
        var result = Tool.RunWith(yaml, "lint", "-");
        Assert.Equal(2, result.ExitCode);
        Assert.StartsWith("<stdin>:", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("error", 0)]
    [InlineData("warning", 1)]
    [InlineData("info", 1)]
    public void fail_on_decides_the_exit_code(string failOn, int code)
    {
        const string yaml =
            "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }\n";
        var result = Tool.RunWith(yaml, "lint", "-", "--fail-on", failOn);
        Assert.Equal(code, result.ExitCode);
        Assert.Contains("warning single-server:", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void deep_nesting_is_a_finding()
    {
        var result = Tool.RunWith("a: " + new string('[', 100_000), "lint", "-");
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("nesting-too-deep", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void invalid_bytes_and_characters_are_reported_with_a_position(string lineEnd)
    {
        var path = _scratch["latin1.yml"];
        byte[] start = [.. "name: x"u8, .. Encoding.ASCII.GetBytes(lineEnd), .. "zone: \"caf"u8];
        File.WriteAllBytes(path, [.. start, .. "\u0085\""u8]);
        Assert.StartsWith(
            $"{path}:2:11: error forbidden-character: ",
            Tool.Run("lint", path).Out,
            StringComparison.Ordinal
        );
        File.WriteAllBytes(path, [.. start, 0xe9, .. "\"\n"u8]);
        var result = Tool.Run("lint", path);
        Assert.Equal(
            (2, $"consulgen: {path}:2:11: This byte isn't UTF-8. Save the file as UTF-8.\n"),
            (result.ExitCode, result.Error)
        );
    }

    [Fact]
    public void presets_have_no_findings()
    {
        Assert.Equal(
            ["ha", "ha-lb", "multi-dc", "one-host", "production", "single", "supervisor"],
            InitCommand.Presets
        );
        foreach (var preset in InitCommand.Presets)
        {
            Assert.Equal(0, Tool.Run("init", _scratch[preset], "--preset", preset).ExitCode);
            var lint = Tool.Run("lint", _scratch[$"{preset}/inventory.yml"], "--fail-on", "info");
            Assert.Equal((0, ""), (lint.ExitCode, lint.Out));
            Assert.Equal(2, Tool.Run("init", _scratch[preset], "--preset", preset).ExitCode);
            Assert.Equal(
                0,
                Tool.Run("build", _scratch[$"{preset}/inventory.yml"], "-o", _scratch[$"{preset}/output"]).ExitCode
            );
            Assert.Empty(Directory.GetFiles(_scratch[$"{preset}/output"], "site.yml", SearchOption.AllDirectories));
        }
    }

    [Theory]
    [InlineData("ha")]
    [InlineData("production")]
    [InlineData("multi-dc")]
    public void production_presets_pass_the_production_profile(string preset)
    {
        Tool.Run("init", _scratch[preset], "--preset", preset);
        var lint = Tool.Run(
            "lint",
            _scratch[$"{preset}/inventory.yml"],
            "--profile",
            "production",
            "--fail-on",
            "info"
        );
        Assert.Equal((0, ""), (lint.ExitCode, lint.Out));
    }

    [Fact]
    public void color_is_used_only_on_request()
    {
        const string yaml = "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }\n";
        Assert.DoesNotContain('\u001b', Tool.RunWith(yaml, "lint", "-").Out);
        Assert.Contains('\u001b', Tool.RunWith(yaml, "lint", "-", "--color", "always").Out);
    }

    [Fact]
    public void several_inventories_are_one_report()
    {
        var a = _scratch.Write("a.yml", "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }\n");
        var b = _scratch.Write("b.yml", "datacenters: { d.c: {} }\n");
        var result = Tool.Run("lint", a, b, "--format", "json");
        Assert.Equal(1, result.ExitCode);
        using var json = System.Text.Json.JsonDocument.Parse(result.Out);
        Assert.Equal(
            ["single-server", "unpinned-version", "invalid-name"],
            json.RootElement.GetProperty("findings").EnumerateArray().Select(f => f.GetProperty("rule").GetString())
        );
    }

    [Fact]
    public void inspect_says_where_a_value_came_from()
    {
        var path = _scratch.Write(
            "x.yml",
            "agent: { log_level: INFO, encrypt: aGlkZGVuIGhpZGRlbiBoaWRkZW4= }\ndatacenters:\n  dc1:\n    servers:\n   "
                + "   hosts:\n        a: { address: 10.0.0.1, agent: { log_level: WARN } }\n"
        );
        var result = Tool.Run("inspect", path, "--host", "a");
        Assert.Equal(0, result.ExitCode);
        Assert.Matches(@"agent\.log_level +""WARN"" +\S+x\.yml:6:53 \(host a\)\n", result.Out);
        Assert.Matches(@"agent\.bind_addr +""10\.0\.0\.1"" +derived\n", result.Out);
        Assert.Matches(@"agent\.encrypt +\(hidden\) ", result.Out);
        Assert.Equal(2, Tool.Run("inspect", path, "--host", "b").ExitCode);
    }

    [Theory]
    [InlineData("web[01:03]", 0, "web01 web02 web03", "")]
    [InlineData("web[01:03:2]", 0, "web01 web03", "")]
    [InlineData("web02", 0, "web02", "")]
    [InlineData("web[01:04]", 2, "", "Unknown host \"web04\". Did you mean \"web01\"?")]
    [InlineData("web[1:3]", 2, "", "Unknown host \"web1\". Did you mean \"web01\"?")]
    [InlineData("[1:999999999]", 2, "", "Unknown host \"1\"")]
    [InlineData("web[01", 2, "", "Unknown host \"web[01\". Did you mean \"web01\"?")]
    public void inspect_takes_a_range_of_hosts(string asked, int code, string shown, string said)
    {
        var path = _scratch.Write(
            "x.yml",
            "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } }, clients: { hosts: { "
                + "\"web[01:03]\": { address: \"10.0.1.[1:3]\" } } } } }\n"
        );
        var ran = Tool.Run("inspect", path, "--host", asked);
        var hosts = System.Text.RegularExpressions.Regex.Matches(
            ran.Out,
            "^(\\S+) of dc1",
            System.Text.RegularExpressions.RegexOptions.Multiline
        );
        Assert.Equal((code, shown), (ran.ExitCode, string.Join(' ', hosts.Select(h => h.Groups[1].Value))));
        Assert.Contains(said, ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void inspect_shows_every_host_key()
    {
        var path = _scratch.Write(
            "x.yml",
            """
            consul: { unit_dir: /usr/lib/systemd/system }
            port_sets: { high: { http: 9500 } }
            datacenters:
              dc1:
                zone: "${datacenter}-a"
                servers:
                  hosts:
                    a: { address: 10.0.0.1, wan_address: 192.0.2.1, port_offset: 10 }
                    b: { address: 10.0.0.2, zone: b, port_set: high }
                load_balancers:
                  hosts:
                    c: { address: 10.0.0.3, port_offset: 100, listeners: { servers: [http] } }
            """
        );
        Assert.Equal(
            [
                "a of dc1",
                "consul.unit_dir /usr/lib/systemd/system 1:21 (inventory)",
                "port_offset 10 8:70 (host a)",
                "wan_address 192.0.2.1 8:46 (host a)",
                "zone dc1-a 5:11 (datacenter dc1)",
                "b of dc1",
                "consul.unit_dir /usr/lib/systemd/system 1:21 " + "(inventory)",
                "port_set high 9:52 (host b)",
                "zone b 9:39 (host b)",
                "c of dc1",
                "port_offset 100 12:46 (host c)",
            ],
            Tool.Run("inspect", path)
                .Out.Replace(path + ":", "", StringComparison.Ordinal)
                .Split('\n')
                .Select(l => System.Text.RegularExpressions.Regex.Replace(l.Trim(), "  +", " "))
                .Where(l =>
                    l.Contains(" of ", StringComparison.Ordinal)
                    || l.Split(' ')[0] is "consul.unit_dir" or "port_offset" or "port_set" or "wan_address" or "zone"
                )
                .Where(l => !l.StartsWith("role", StringComparison.Ordinal))
                .Aggregate(new List<List<string>>(), (hosts, line) =>
                {
                    if (line.Contains(" of ", StringComparison.Ordinal))
                        hosts.Add([]);
                    hosts[^1].Add(line);
                    return hosts;
                })
                .SelectMany(host => host.Take(1).Concat(host.Skip(1).Order(StringComparer.Ordinal)))
        );
    }

    [Theory]
    [InlineData("hosts: { a: { address: 10.0.0.1 } }", "1 warning")]
    [InlineData("hosts: { a: { address: 10.0.0.1 }, b: { address: 10.0.0.2, zone: x } }", "1 error, 1 info")]
    public void lint_counts_what_it_found(string servers, string summary) =>
        Assert.Equal(
            summary + "\n",
            Tool.RunWith(
                $"consul: {{ version: 2.1.0 }}\ndatacenters: {{ dc1: {{ servers: {{ {servers} }} }} }}\n",
                "lint",
                "-"
            ).Error
        );

    [Fact]
    public void plan_does_not_compare_the_default_inventory_with_itself() =>
        Assert.Contains("Name the old and the new", Tool.Run("plan", "inventory.yml").Error, StringComparison.Ordinal);

    [Fact]
    public void plan_without_arguments_says_how_to_compare_with_the_cluster() =>
        Assert.Contains("consulgen apply --check", Tool.Run("plan").Error, StringComparison.Ordinal);

    [Fact]
    public void a_bundle_is_rejected_as_an_inventory()
    {
        var result = Tool.Run("plan", Repository.PathOf("output/ha-lb"), Repository.PathOf("inventories/ha-lb.yml"));

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("is a bundle, not an inventory", result.Error, StringComparison.Ordinal);
    }
}
