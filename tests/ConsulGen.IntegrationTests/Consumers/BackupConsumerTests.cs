namespace ConsulGen.Tests.Consumers;

/// <summary>
/// The backup script with a fake Consul that fails on request, and with a real Consul that loses its data and restores
/// it.
/// </summary>
public class BackupConsumerTests
{
    private const string Script = "/usr/local/sbin/consul-backup";

    public static TheoryData<string> Servers => BundleHost.With(IsScript);

    [ConditionalTheory("shellcheck")]
    [MemberData(nameof(Servers))]
    public void scripts_pass_shellcheck(string key)
    {
        using var directory = new ScratchDirectory();
        var host = BundleHost.Of(key);
        var ran = Run.Program("shellcheck", [directory.Write("backup", host.Read(host.Files.Single(IsScript)))]);
        Assert.True(ran.ExitCode == 0, ran.Out);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void the_leader_saves_a_snapshot_and_keeps_the_configured_number()
    {
        using var host = new Host(keep: 2);
        for (var i = 1; i <= 4; i++)
        {
            host.At(i);
            Assert.Equal(0, host.Run().ExitCode);
        }

        Assert.Equal(
            ["dc1-20300101T000003Z-server1.snap", "dc1-20300101T000004Z-server1.snap", "not-ours.snap"],
            host.Snapshots
        );
        Assert.Contains(
            "consul_backup_last_success_timestamp_seconds{datacenter=\"dc1\",node=\"server1\"} 4\n",
            host.Metric,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "consul_backup_size_bytes{datacenter=\"dc1\",node=\"server1\"} 5\n",
            host.Metric,
            StringComparison.Ordinal
        );
    }

    [ConditionalFact("gzip")]
    public void a_new_cluster_deletes_no_backup_of_an_earlier_one()
    {
        using var host = new Host(keep: 1);
        foreach (var (second, origin) in new[] { (1, "aaaaaaaa"), (2, "bbbbbbbb"), (3, "bbbbbbbb") })
        {
            host.At(second);
            Assert.Equal(0, host.Run("origin=" + origin).ExitCode);
        }

        Assert.Equal(
            [
                "dc1-20300101T000001Z-server1.aaaaaaaa.snap",
                "dc1-20300101T000003Z-server1.bbbbbbbb.snap",
                "not-ours.snap",
            ],
            host.Snapshots
        );
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void the_command_after_a_snapshot_gets_its_path_without_a_shell_or_the_token()
    {
        const string After = """[consul, upload, "from=${file}", "$HOME; it's", "${node_name}"]""";
        using var host = new Host(keep: 1, tokens: true, After);
        host.At(1);

        Assert.Equal(0, host.Run().ExitCode);

        Assert.Matches(@"\nupload from=/\S+/dc1-20300101T000001Z-server1.snap \$HOME; it's server1\n", host.Calls);
        Assert.DoesNotContain(Host.Token, host.Calls, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void a_failed_command_after_a_snapshot_fails_the_backup()
    {
        using var host = new Host(keep: 1, after: "[sh, -c, exit 7]");
        host.At(1);

        var ran = host.Run();

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("backup.after failed with the exit code 7", ran.Error, StringComparison.Ordinal);
        Assert.Equal(["dc1-20300101T000001Z-server1.snap", "not-ours.snap"], host.Snapshots);
        Assert.Throws<FileNotFoundException>(() => host.Metric);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void a_follower_saves_nothing_and_succeeds()
    {
        using var host = new Host(keep: 2);
        var ran = host.Run("info=false");
        Assert.Equal(
            (0, "consul-backup: nothing saved here: the leader at 10.0.0.9:8300 saves the snapshots\n"),
            (ran.ExitCode, ran.Out)
        );
        Assert.Equal(["not-ours.snap"], host.Snapshots);
    }

    [ConditionalTheory(Needs.LinuxHost)]
    [InlineData("info=fail", "cannot ask the agent whether it is the leader")]
    [InlineData("info=", "the agent does not say whether it is the leader: its token may need agent:read")]
    [InlineData("save=fail", "the snapshot failed; the earlier ones are unchanged")]
    [InlineData("inspect=fail", "the snapshot is not readable; the earlier ones are unchanged")]
    public void a_failed_backup_is_reported_and_keeps_older_snapshots(string problem, string said)
    {
        using var host = new Host(keep: 1);
        host.At(1);
        Assert.Equal(0, host.Run().ExitCode);
        host.At(2);

        var ran = host.Run(problem);

        Assert.Equal(1, ran.ExitCode);
        Assert.Equal($"consul-backup: {said}\n", ran.Error);
        Assert.Equal(["dc1-20300101T000001Z-server1.snap", "not-ours.snap"], host.Snapshots);
        Assert.Contains("_seconds{datacenter=\"dc1\",node=\"server1\"} 1\n", host.Metric, StringComparison.Ordinal);
    }

    /// <summary>The first error follows a change of servers. The others occur on followers with TLS.</summary>
    [ConditionalTheory(Needs.LinuxHost)]
    [InlineData("cannot take snapshot now, wait until the configuration entry at 23 has been applied")]
    [InlineData("failed to read or write snapshot data: unexpected EOF")]
    [InlineData("failed to stream snapshot: read: connection reset by peer")]
    public void a_snapshot_that_fails_for_a_moment_is_saved_later(string error)
    {
        using var host = new Host(keep: 1);
        host.At(1);

        var ran = host.Run("first_error=" + error);

        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.Equal(2, host.Calls.Split("snapshot save").Length - 1);
        Assert.Equal(["dc1-20300101T000001Z-server1.snap", "not-ours.snap"], host.Snapshots);
    }

    /// <summary>For example, two agents on one machine, or servers with a network file system.</summary>
    [ConditionalFact(Needs.LinuxHost)]
    public void agents_that_save_into_one_directory_leave_each_other_alone()
    {
        using var host = new Host(keep: 1);
        host.At(1);
        // Left by a killed run, and by another server that is still running.
        host.Begin(".dc1-server1.abcdef/snapshot");
        host.Begin(".dc1-server2.abcdef/snapshot");

        var ran = host.RunBesideAnother();

        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.Equal(["dc1-20300101T000001Z-server1.snap", "not-ours.snap"], host.Snapshots);
        Assert.Equal([".dc1-server2.abcdef"], host.Unfinished);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void the_token_is_passed_only_as_a_file()
    {
        using var host = new Host(keep: 1, tokens: true);
        host.At(1);
        Assert.Equal(0, host.Run().ExitCode);
        Assert.Contains($"snapshot save -token-file={host.TokenFile}", host.Calls, StringComparison.Ordinal);
        Assert.DoesNotContain(Host.Token, host.Calls, StringComparison.Ordinal);
        File.Delete(host.TokenFile);
        Assert.Equal(
            $"consul-backup: the token's file {host.TokenFile} is missing or not readable\n",
            host.Run().Error
        );
    }

    [ConditionalTheory(Needs.Consul, "unshare", "ip")]
    [MemberData(nameof(ConsulBinaries.Versions), MemberType = typeof(ConsulBinaries))]
    public void a_new_cluster_can_be_restored_from_a_backup(string version)
    {
        using var directory = new ScratchDirectory();
        var bundle = Inputs.Build(
            $$"""
            consulgen: 1
            consul: { version: {{version}}, binary: {{ConsulBinaries.Path(version)}} }
            agent: { data_dir: /opt/consul }
            backup: { dir: {{directory["snapshots"]}}, textfile_dir: {{directory.Path}} }
            datacenters: { dc1: { servers: { hosts: { server1: { address: 127.0.0.1 } } } } }
            """
        );
        var script = directory.Write("backup", ReadScript(bundle));

        var ran = Namespaces.Bash(
            TestScript.Read("backup/restore.sh"),
            ConsulBinaries.Path(version),
            directory.Path,
            script
        );

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
        Assert.Equal("yes\nbefore\n2\n600\n", ran.Out);
    }

    /// <summary>Its directory depends on where Consul is.</summary>
    private static bool IsScript(string path) => path.EndsWith("-backup", StringComparison.Ordinal);

    private static string ReadScript(Bundle bundle) =>
        bundle.Files.Single(file => file.Path.EndsWith("/consul-backup", StringComparison.Ordinal)).Text;

    /// <summary>The script of a host, with other directories, and a fake Consul and clock.</summary>
    private sealed class Host : IDisposable
    {
        public const string Token = "eb9ef7d2-secret";

        private readonly ScratchDirectory _directory = new();
        private readonly string _script;

        public Host(int keep, bool tokens = false, string after = "null")
        {
            var token = tokens ? $", token_file: {TokenFile}" : "";
            var bundle = Inputs.Build(
                $$"""
                consulgen: 1
                consul: { version: 1.10.11, binary: {{_directory["bin/consul"]}} }
                agent: { data_dir: /opt/consul }
                backup: { run_on: leader, after: {{after}}, keep: {{keep}}, dir: {{_directory["snapshots"]}},
                  textfile_dir: {{_directory["text"]}}{{token}} }
                datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
                """
            );
            _script = _directory.Write("backup", ReadScript(bundle));
            _directory.Write("text/other.prom", "");
            _directory.Write("snapshots/not-ours.snap", "");
            if (tokens)
                _directory.Write("token", Token);
            Programs("consul", TestScript.Read("backup/fake-consul.sh"));
            Programs("sleep", "");
            Programs(
                "date",
                "case $* in *%Y*) printf '20300101T00000%sZ\\n' \"$(cat \"$0.now\")\" ;; *) cat \"$0.now\" ;; esac"
            );
        }

        public string TokenFile => _directory["token"];

        public string Calls => File.ReadAllText(_directory["bin/consul.calls"]);

        public string Metric => File.ReadAllText(_directory["text/consul-backup.prom"]);

        /// <summary>All files except the lock.</summary>
        public IEnumerable<string> Snapshots =>
            Directory
                .GetFiles(_directory["snapshots"])
                .Select(f => Path.GetFileName(f))
                .Where(f => !f.EndsWith(".lock", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal);

        public void At(int second) =>
            _directory.Write("bin/date.now", second.ToString(System.Globalization.CultureInfo.InvariantCulture) + "\n");

        public ProgramResult Run(params string[] faults) =>
            Support.Run.Program(
                "env",
                [.. faults, $"PATH={_directory["bin"]}:{DeclaredProgramsAttribute.SearchPath}", "sh", _script]
            );

        /// <summary>Incomplete snapshots.</summary>
        public IEnumerable<string?> Unfinished =>
            Directory.GetDirectories(_directory["snapshots"]).Select(d => Path.GetFileName(d));

        public void Begin(string name) => _directory.Write("snapshots/" + name, "");

        /// <summary>While the script of server2 runs in the same directory.</summary>
        public ProgramResult RunBesideAnother()
        {
            var other = _directory.Write(
                "other",
                File.ReadAllText(_script)
                    .Replace("node='server1'", "node='server2'", StringComparison.Ordinal)
                    .Replace("time=$(date", "sh \"$MINE\"; exit\ntime=$(date", StringComparison.Ordinal)
            );
            return Support.Run.Program(
                "env",
                [
                    $"MINE={_script}",
                    $"PATH={_directory["bin"]}:{DeclaredProgramsAttribute.SearchPath}",
                    "sh",
                    other,
                ]
            );
        }

        public void Dispose() => _directory.Dispose();

        private void Programs(string name, string script)
        {
            var path = _directory.Write("bin/" + name, "#!/bin/sh\n" + script + "\n");
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
