using System.Diagnostics;
using System.Runtime.Versioning;

namespace ConsulGen.Tests.Install;

/// <summary><c>install.sh</c> on an image. Consumers/InstallTests.cs runs it with services.</summary>
[SupportedOSPlatform("linux")]
public sealed class InstallScriptTests : IDisposable
{
    private const string Config = "/etc/consul.d/consul.hcl";
    private const string Secrets = "/etc/consul.d/secrets.json";

    private readonly ImageHost _host = new();

    public void Dispose() => _host.Dispose();

    [ConditionalFact(Needs.Time)]
    public void refuses_a_committed_bundle_and_names_the_export()
    {
        File.Delete(_host.HostDirectory + "/install.conf");

        var ran = _host.Install();

        Assert.Equal(2, ran.ExitCode);
        Assert.Contains("consulgen export", ran.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_host.Root + Config));
    }

    [ConditionalFact(Needs.Time)]
    public void reads_each_format_of_the_record_and_refuses_a_newer_one()
    {
        var path = _host.Root + "/var/lib/consulgen/consul.state";
        Assert.Equal(0, _host.Install().ExitCode);
        var written = File.ReadAllText(path);
        var format = int.Parse(written.Split('=', '\n')[1], CultureInfo.InvariantCulture);
        var samples = FormatSamples.Read("record", format, "txt");
        Assert.Equal(ListNames(samples[^1]), ListNames(written));

        // Only the record says that this file is ConsulGen's.
        var obsolete = _host.Root + "/etc/consul.d/service-old.hcl";
        var addressFirst = samples[^1]
            .Replace("8301 8300 10.0.0.1", "10.0.0.1 8301 10.0.0.1:8300", StringComparison.Ordinal);
        foreach (var sample in samples.Append(addressFirst))
        {
            File.WriteAllText(path, sample);
            File.WriteAllText(obsolete, "");
            var result = _host.Install();
            Assert.True(result.ExitCode == 0, result.Error);
            Assert.False(File.Exists(obsolete));
        }

        File.WriteAllText(path, $"format={format + 1}\n");
        Assert.Contains("a newer ConsulGen", _host.Install().Error, StringComparison.Ordinal);

        static SortedSet<string> ListNames(string record) => [.. record.Split('\n').Select(line => line.Split('=')[0])];
    }

    [ConditionalTheory(Needs.LinuxHost)]
    [InlineData("service {\n  name = \"web\"\n  port = 81\n}\n", true)]
    [InlineData("# by a role\n{ \"services\": [{ \"name\": \"web\" }] }", true)]
    [InlineData("service {\n  name = \"web2\"\n}\n", false)]
    [InlineData(null, false)]
    public void a_service_that_another_tool_takes_over_keeps_only_that_tools_file(string? text, bool stays)
    {
        const string path = "/etc/consul.d/service-web.hcl";
        Assert.Equal(0, _host.Install().ExitCode);
        if (text is not null)
            _host.Write(path, text);
        _host.Build(ImageHost.Inventory.Replace("port: 80", "port: 80, managed: false", StringComparison.Ordinal));

        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Equal(stays, File.Exists(_host.Root + path));
        Assert.Equal(0, _host.Call("remove").ExitCode);
        Assert.Equal(stays, File.Exists(_host.Root + path));
    }

    /// <summary>The engine has no hashes for a host that the inventory no longer has.</summary>
    [ConditionalFact(Needs.Time)]
    public void removes_a_host_without_those_hashes()
    {
        Assert.Equal(0, _host.Install().ExitCode);
        var settings = _host.HostDirectory + "/install.conf";
        var lines = File.ReadAllLines(settings);
        const string Known = "^(cluster|datacenter|node|identity|role|unit|service_manager)=";
        File.WriteAllLines(settings, lines.Where(line => Regex.IsMatch(line, Known)));

        Assert.Equal(0, _host.Call("remove").ExitCode);
        Assert.False(File.Exists(_host.Root + Config));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void installs_what_differs()
    {
        var first = _host.Install();

        Assert.Equal((0, ""), (first.ExitCode, first.Error));
        Assert.EndsWith("web1: 5 files changed\n", first.Out, StringComparison.Ordinal);
        Assert.Contains("node_name = \"web1\"", _host.Read(Config), StringComparison.Ordinal);
        Assert.Equal("first-token\n", _host.Read("/etc/consul.d/agent.token"));
        // Other users must still be able to open the parent directories.
        const UnixFileMode All = UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        Assert.All(["/etc", "/etc/systemd/system", "/opt", "/var/lib"], d =>
            Assert.True(File.GetUnixFileMode(_host.Root + d).HasFlag(All), d)
        );
        var before = _host.Snapshot();

        Assert.Equal(new ProgramResult(0, "web1: nothing to do\n", ""), _host.Install());
        Assert.Equal(before, _host.Snapshot());

        _host.Build(ImageHost.Inventory.Replace("port: 80", "port: 81", StringComparison.Ordinal));
        Assert.Equal(
            new ProgramResult(0, "change /etc/consul.d/service-web.hcl\nweb1: 1 file changed\n", ""),
            _host.Install()
        );
    }

    [ConditionalFact(Needs.Time)]
    public void ends_if_it_cannot_print_because_its_connection_is_gone()
    {
        const string Command = "exec timeout --signal KILL 60 bash \"$@\" &>/dev/full";
        string[] arguments = [_host.Script, "apply", "--root", _host.Root, _host.HostDirectory];

        Assert.Equal(1, Run.Program("bash", ["-c", Command, "bash", .. arguments]).ExitCode);
        Assert.Equal(0, _host.Install().ExitCode);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void fills_in_secrets_whatever_characters_they_have()
    {
        const string Key = """a"b\c&d@agent_token@$(e) 'f' *""";
        _host.AddSecret("secrets/gossip_key", Key + "\n");

        Assert.Equal(0, _host.Install().ExitCode);

        using var secrets = JsonDocument.Parse(_host.Read(Secrets));
        Assert.Equal(Key, secrets.RootElement.GetProperty("encrypt").GetString());
        var tokens = secrets.RootElement.GetProperty("acl").GetProperty("tokens");
        Assert.Equal("first-token", tokens.GetProperty("agent").GetString());
    }

    [ConditionalFact(Needs.Time)]
    public void refuses_a_directory_without_its_secrets()
    {
        File.Delete(_host.HostDirectory + "/secrets/gossip_key");
        File.Delete(_host.HostDirectory + "/rootfs/etc/consul.d/agent.token");

        var ran = _host.Install();

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains(
            "these secrets: /etc/consul.d/agent.token agent_token gossip_key.",
            ran.Error,
            StringComparison.Ordinal
        );
        Assert.False(File.Exists(_host.Root + Config));
    }

    [ConditionalFact(Needs.Time)]
    public void uses_a_secret_that_the_host_has()
    {
        File.Delete(_host.HostDirectory + "/rootfs/etc/consul.d/agent.token");
        _host.Write("/etc/consul.d/agent.token", "token-of-the-host");

        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Contains("token-of-the-host", _host.Read(Secrets), StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Time)]
    public void check_shows_differences_without_secrets_and_changes_nothing()
    {
        _host.Install();
        var before = _host.Snapshot();
        _host.Build(ImageHost.Inventory.Replace("port: 80", "port: 81", StringComparison.Ordinal));
        _host.AddSecret("secrets/gossip_key", "second-key\n");

        var ran = _host.Call("check", "--diff");

        Assert.Equal(3, ran.ExitCode);
        Assert.Contains("-  port = 80\n+  port = 81\n", ran.Out, StringComparison.Ordinal);
        Assert.Contains($"would change {Secrets}\n", ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("-key", ran.Out + ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("port", _host.Call("check").Out, StringComparison.Ordinal);
        Assert.Equal(before, _host.Snapshot());
    }

    [ConditionalFact(Needs.Time)]
    public void moves_the_files_of_an_agent_that_ran_before_into_an_archive()
    {
        string[] old = ["/etc/consul.d/.hidden.json", Config, "/etc/consul.d/server.json"];
        foreach (var path in old.Append("/etc/consul.d/consul.env").Append("/opt/consul/serf/local.snapshot"))
            _host.Write(path, "old");
        Assert.Contains(
            "would remove /etc/consul.d/server.json",
            _host.Call("check").Out,
            StringComparison.Ordinal
        );

        Assert.Equal(0, _host.Install().ExitCode);

        Assert.All(old.Except([Config]), path => Assert.False(File.Exists(_host.Root + path)));
        Assert.Equal("old", _host.Read("/etc/consul.d/consul.env"));
        Run.Program("tar", ["-C", _host.Root, "-xf", _host.Root + "/var/lib/consulgen/consul.before.tar"]);
        Assert.All(old, path => Assert.Equal("old", _host.Read(path)));
    }

    [ConditionalFact(Needs.Time)]
    public void archives_a_file_that_it_replaces_although_no_agent_ran()
    {
        _host.Write(Config, "old");

        Assert.Equal(0, _host.Install().ExitCode);

        var archive = _host.Root + "/var/lib/consulgen/consul.before.tar";
        Assert.Equal("old", Run.Program("tar", ["-xOf", archive]).Out);
    }

    [ConditionalFact(Needs.Time)]
    public void removes_only_what_it_installed_and_no_longer_has()
    {
        const string Service = "/etc/consul.d/service-web.hcl";
        _host.Install();
        _host.Write("/etc/consul.d/foreign.hcl", "");
        File.Delete(_host.HostDirectory + "/rootfs" + Service);
        _host.Build(
            """
            consul: { version: 1.21.4 }
            agent: { data_dir: /opt/consul }
            datacenters: { dc1: { servers: { hosts: { web1: { address: 10.0.0.1 } } } } }
            """
        );
        File.Delete(_host.HostDirectory + "/secrets.json");

        Assert.Equal(0, _host.Install().ExitCode);

        Assert.False(File.Exists(_host.Root + Service));
        Assert.False(File.Exists(_host.Root + Secrets));
        Assert.True(File.Exists(_host.Root + "/etc/consul.d/foreign.hcl"));
        Assert.False(File.Exists(_host.Root + "/etc/consul.d/agent.token"));
    }

    [ConditionalFact(Needs.Time)]
    public void an_upgrade_changes_the_link_to_the_program()
    {
        Directory.CreateDirectory(_host.Root + "/usr/local/bin");
        foreach (var version in new[] { "1.20.1", "1.21.4" })
        {
            _host.Write($"/usr/local/bin/consul-{version}", "");
            File.SetUnixFileMode(
                $"{_host.Root}/usr/local/bin/consul-{version}",
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
            _host.Build(ImageHost.Inventory.Replace("1.21.4", version, StringComparison.Ordinal));
            Assert.Equal(0, _host.Install().ExitCode);
            Assert.Equal($"consul-{version}", new FileInfo(_host.Root + "/usr/local/bin/consul").LinkTarget);
        }

        // Without the program of that release, a regular file stays.
        File.Delete(_host.Root + "/usr/local/bin/consul");
        _host.Write("/usr/local/bin/consul", "of a package");
        File.Delete(_host.Root + "/usr/local/bin/consul-1.21.4");
        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Equal("of a package", _host.Read("/usr/local/bin/consul"));
    }

    [ConditionalTheory(Needs.Time)]
    [InlineData("host=inventory/dc1/server1", "these secrets belong to another host, inventory/dc1/server1")]
    [InlineData("cluster_id=2", "these secrets belong to another cluster")]
    [InlineData("", "consul on this machine is another agent", "10.0.0.2")]
    public void refuses_files_of_another_host_or_cluster(string identity, string error, string address = "10.0.0.1")
    {
        _host.AddSecret("secrets.conf", "host=inventory/dc1/web1\ncluster_id=1\n");
        Assert.Equal(0, _host.Install().ExitCode);
        var before = _host.Snapshot();
        _host.AddSecret("secrets.conf", identity + "\n");
        _host.Build(ImageHost.Inventory.Replace("10.0.0.1", address, StringComparison.Ordinal));
        _host.AddSecret("secrets/gossip_key", "second-key\n");

        var ran = _host.Install();

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains(error, ran.Error, StringComparison.Ordinal);
        Assert.Equal(before, _host.Snapshot());
    }

    [ConditionalFact(Needs.Time)]
    public void files_of_another_host_leave_an_interrupted_run_alone()
    {
        Assert.Equal(0, _host.Install().ExitCode);
        _host.Write("/var/lib/consulgen/consul.undo", "");
        _host.AddSecret("secrets.conf", "host=inventory/dc1/server1\n");

        Assert.Equal(1, _host.Install().ExitCode);
        Assert.True(File.Exists(_host.Root + "/var/lib/consulgen/consul.undo"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_secret_with_a_windows_line_ending_is_not_called_missing()
    {
        _host.AddSecret("secrets/gossip_key", "key\r\n");

        var ran = _host.Install();

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("the secret gossip_key has a control character", ran.Error, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Time)]
    public void check_shows_nothing_of_a_file_that_it_did_not_write()
    {
        _host.Write(Config, "encrypt = \"old-key\"\n");

        var ran = _host.Call("check", "--diff");

        Assert.Contains("replaces a file that ConsulGen didn't write", ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("old-key", ran.Out + ran.Error, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Time)]
    public void check_hides_the_values_that_somebody_has_put_into_a_file()
    {
        const string Edits = """
            acl { tokens { default = "hunter2" } }
            encrypt = "hunter2"
            log_level = "trace"
            log_level = "info" # hunter2
            -- hunter2
            hunter2==

            """;
        _host.Install();
        _host.Write(Config, _host.Read(Config) + Edits);
        File.SetLastWriteTimeUtc(_host.Root + Config, DateTime.UnixEpoch);

        var ran = _host.Call("check", "--diff");

        Assert.Contains("-encrypt = (hidden)\n-log_level = \"trace\"\n", ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", ran.Out + ran.Error, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Time)]
    public void a_removed_host_keeps_only_foreign_files_and_data_without_secrets()
    {
        Assert.Equal(0, _host.Install().ExitCode);
        foreach (var file in new[] { "node-id", "serf/local.keyring", "acl-tokens.json", "foreign" })
            _host.Write("/opt/consul/" + file, "");

        Assert.EndsWith("web1: removed\n", _host.Call("remove").Out, StringComparison.Ordinal);

        var left = Directory.GetFiles(_host.Root, "*", SearchOption.AllDirectories);
        Assert.Equal(
            ["/opt/consul.removed/node-id", "/opt/consul/foreign"],
            left.Select(f => Regex.Replace(f[_host.Root.Length..], "removed-.{6}", "removed"))
                .Order(StringComparer.Ordinal)
        );
    }

    /// <summary>The agent's user owns <c>/opt/consul</c>, and could replace a directory in it by a link.</summary>
    [ConditionalFact(Needs.LinuxHostAsRoot, "setpriv")]
    public void does_not_change_the_owner_of_a_links_target()
    {
        _host.Write("/etc/passwd", "root:x:0:0::/:/bin/sh\nconsul:x:7777:7777::/:/bin/false\n");
        _host.Write("/etc/group", "root:x:0:\nconsul:x:7777:\n");
        File.SetUnixFileMode(_host.Root, (UnixFileMode)0b111_101_101);
        const string DataDir = "  data_dir: /opt/consul\n";
        const string WithLogs = DataDir + "  log_file: /opt/consul/logs/\n";
        _host.Build(ImageHost.Inventory.Replace(DataDir, WithLogs, StringComparison.Ordinal));
        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Equal("7777\n", OwnerOf("/opt/consul/logs"));
        Assert.Equal(new ProgramResult(0, "web1: nothing to do\n", ""), _host.Install());

        Directory.Delete(_host.Root + "/opt/consul/logs");
        Directory.CreateSymbolicLink(_host.Root + "/opt/consul/logs", _host.Root + "/etc/systemd");

        var ran = _host.Install();
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("cannot change /opt/consul/logs safely", ran.Error, StringComparison.Ordinal);
        Assert.Equal("0\n", OwnerOf("/etc/systemd"));

        string OwnerOf(string path) => Run.Program("stat", ["-c", "%u", _host.Root + path]).Out;
    }

    /// <summary>Everyone can open <c>/var/lib</c>, and whoever can open a directory can lock it.</summary>
    [ConditionalFact("bash", "flock")]
    public void only_root_can_lock_it_out()
    {
        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(_host.Root + "/var/lib/consulgen"));
        const string Locked = "exec 8<\"$1/var/lib\"; flock 8; shift; exec timeout 20 bash \"$@\"";

        var ran = Run.Program(
            "bash",
            ["-c", Locked, "bash", _host.Root, _host.Script, "apply", "--root", _host.Root, _host.HostDirectory]
        );

        Assert.Equal(new ProgramResult(0, "web1: nothing to do\n", ""), ran);
    }

    [ConditionalTheory(Needs.LinuxHost)]
    [InlineData("--wrong")]
    [InlineData("--dry-run")]
    [InlineData("--keyring")]
    [InlineData("--root")]
    [InlineData("/nowhere")]
    public void wrong_usage_is_explained(string option)
    {
        var ran = _host.Install(option);
        Assert.Equal(2, ran.ExitCode);
        Assert.StartsWith("install.sh: ", ran.Error, StringComparison.Ordinal);
    }

    /// <summary>Otherwise a playbook skips a host whose service still runs with its old settings.</summary>
    [ConditionalFact(Needs.Time)]
    public void check_reports_a_host_with_all_files_whose_last_run_was_killed()
    {
        _host.Write("/usr/local/bin/consul", "");
        Assert.Equal(0, _host.Install().ExitCode);
        Assert.Equal(0, _host.Call("check").ExitCode);
        // The archive of the old files. A run removes it when the service runs with the new ones.
        _host.Write("/var/lib/consulgen/consul.undo", "");

        var ran = _host.Call("check");

        Assert.Equal((3, "the last run was interrupted\nweb1: 0 files would be changed\n"), (ran.ExitCode, ran.Out));
    }

    /// <summary>The next run finishes the job. No temporary file keeps a secret.</summary>
    [ConditionalFact(Needs.Time)]
    public void survives_being_killed_at_any_moment()
    {
        var watch = Stopwatch.StartNew();
        Assert.Equal(0, _host.Install().ExitCode);
        var duration = watch.Elapsed.TotalSeconds;
        var random = new Random(Fuzz.First);
        for (var i = 0; i < Fuzz.Kills(10); i++)
        {
            _host.Build(ImageHost.Inventory.Replace("port: 80", $"port: {i + 100}", StringComparison.Ordinal));
            _host.AddSecret("secrets/gossip_key", $"key-{i}-\n");
            _host.InstallAndKill(random.NextDouble() * duration);

            var next = _host.Install();

            Assert.True(next.ExitCode == 0, next.Error);
            Assert.Equal("web1: nothing to do\n", _host.Install().Out);
            Assert.Equal(
                ["consul.standalone", "consul.state"],
                Directory.GetFiles(_host.Root + "/var/lib/consulgen").Select(Path.GetFileName).Order()
            );
            Assert.Equal(
                [_host.Root + Secrets],
                Directory
                    .GetFiles(_host.Root, "*", SearchOption.AllDirectories)
                    .Where(f => File.ReadAllText(f).Contains("key-", StringComparison.Ordinal))
            );
        }
    }
}
