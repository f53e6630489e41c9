using System.Runtime.Versioning;
using ConsulGen.Tests.Commands;

namespace ConsulGen.Tests.Install;

/// <summary>What <c>install.sh</c> refuses of an export. The lab's <c>puppet.sh</c> has running agents.</summary>
[SupportedOSPlatform("linux")]
public sealed class InstallExportTests : SecretsFixture
{
    private const string Inventory = "agent: { data_dir: /opt/consul }\n" + Secured;

    public InstallExportTests()
    {
        Now = DateTimeOffset.UtcNow;
        Directory.CreateDirectory(Scratch["image"]);
        Succeed(Inventory, "--new-cluster");
        Export("first");
    }

    [ConditionalFact(Needs.Time)]
    public void an_incomplete_copy_is_refused()
    {
        foreach (var name in new[] { "secrets.json", "secrets.conf", "export.conf", "secrets/gossip_key" })
        {
            var path = Scratch[$"first/server1/{name}"];
            var text = File.ReadAllText(path);
            File.WriteAllText(path, text[..(text.Length / 2)]);
            AssertRefused("first", name);
            File.Delete(path);
            AssertRefused("first", name);
            File.WriteAllText(path, text);
        }
    }

    [ConditionalFact(Needs.Time)]
    public void the_management_token_of_an_earlier_export_is_deleted()
    {
        const string Initial = "etc/consul.d/initial-management.json";
        string[] paths = ["first/server1/management.token", $"first/server1/rootfs/{Initial}", $"image/{Initial}"];
        foreach (var path in paths)
            Scratch.Write(path, Uuid);

        Assert.Equal(0, Install("first").ExitCode);
        Assert.All(paths, path => Assert.False(File.Exists(Scratch[path])));
    }

    [ConditionalFact(Needs.Time)]
    public void a_copy_of_rootfs_has_the_files_that_the_script_would_write()
    {
        Scratch.Write(InventoryFile, Inventory + "\napps: { vault: {} }\n");
        Succeed(File.ReadAllText(Scratch[InventoryFile]));
        Export("second");
        Run.Program("cp", ["-R", Scratch["second/server1/rootfs/."], Scratch["image"]]);
        Scratch.Write("image/opt/consul/serf/local.snapshot", "");

        var report = Install("second", "--porcelain").Out.Split('\n');

        Assert.Contains("copy yes", report);
        Assert.DoesNotContain("takeover yes", report);
        var state = Directory.GetFileSystemEntries(Scratch["image/var/lib/consulgen"]);
        Assert.Equal(["consul.standalone", "consul.state"], state.Select(Path.GetFileName).Order());
        Assert.Equal("", Run.Program("grep", ["-r", "@token@", Scratch["image"]]).Out);
    }

    [ConditionalFact(Needs.Time)]
    public void a_file_that_was_recorded_through_a_link_stays()
    {
        const string Unit = "/systemd/system/consul.service";
        Scratch.Write(InventoryFile, Edit(Inventory, "1.21.4", "1.21.4, unit_dir: /lib/systemd/system"));
        Export("second");
        Assert.Equal(0, Install("second").ExitCode);
        Directory.CreateSymbolicLink(Scratch["image/lib"], "usr/lib");
        var record = Scratch["image/var/lib/consulgen/consul.state"];
        File.WriteAllText(record, Edit(File.ReadAllText(record), $" /usr/lib{Unit}", $" /lib{Unit}"));

        Says("nothing to do", Install("second").Out);
        Assert.True(File.Exists(Scratch[$"image/lib{Unit}"]));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void secrets_that_others_can_read_are_refused()
    {
        Run.Program("chmod", ["-R", "a+rX", Scratch.Path]);
        AssertRefused("first", "other users can read");

        Run.Program("chmod", ["700", Scratch["first/server1"]]);
        Assert.Equal(0, Install("first").ExitCode);
    }

    [ConditionalFact(Needs.Time)]
    public void a_certificate_that_another_copy_has_renewed_is_no_unrelated_secret()
    {
        Assert.Equal(0, Install("first").ExitCode);
        var record = Scratch["image/var/lib/consulgen/consul.state"];
        var text = File.ReadAllText(record);
        var renewed = Regex.Replace(text, @"(?m)^lineage=\w+(?= hosts/.*1\.pem$)", "lineage=0123456789abcdef");
        Assert.NotEqual(text, renewed);
        File.WriteAllText(record, renewed);
        Assert.Equal(0, Install("first").ExitCode);

        File.WriteAllText(record, Regex.Replace(text, @"(?m)^lineage=\w+(?= hosts/)", "lineage=0123456789abcdef"));
        AssertRefused("first", "values of hosts/dc1/server1-key.pem.");
    }

    [ConditionalFact(Needs.Time)]
    public void a_host_skips_rotations_but_never_goes_back()
    {
        Assert.Equal(0, Install("first").ExitCode);
        for (var i = 0; i < 2; i++)
        {
            Succeed(Inventory, "--rotate", "dc1.server1.agent");
            Succeed(Inventory, "--drop-previous", "dc1.server1.agent");
        }

        // A directory that is taken over keeps the age of its secrets.
        Directory.Move(Keys, Scratch["moved"]);
        Succeed(Inventory, "--from", Scratch["moved"]);
        Export("second");

        Assert.Equal(0, Install("second").ExitCode);
        AssertRefused("first", "older or unrelated values of tokens.json#dc1.server1.agent.");
        Assert.Equal(0, Install("first", "--force").ExitCode);
    }

    [ConditionalFact(Needs.Time)]
    public void a_server_is_not_downgraded()
    {
        Scratch.Write(InventoryFile, Edit(Inventory, "1.21.4", "1.21.5"));
        Export("second");
        Assert.Equal(0, Install("second").ExitCode);
        Scratch.Write("image/opt/consul/raft/raft.db", "");

        AssertRefused("first", "from Consul 1.21.5 to 1.21.4");
    }

    [ConditionalTheory(Needs.Time)]
    [InlineData(3, "isn't valid before")]
    [InlineData(-400 * 24, "expired on")]
    public void a_certificate_from_a_wrong_clock_is_refused(int hours, string error)
    {
        Directory.Delete(Keys, recursive: true);
        Now = Now.AddHours(hours);
        Succeed(Inventory, "--new-cluster");
        Export("second");

        AssertRefused("second", error);
    }

    [ConditionalFact(Needs.LinuxHost, "gzip")]
    public void only_the_owner_can_read_the_archives_that_the_guide_packs()
    {
        Export("export");
        var blocks = File.ReadAllText(Repository.PathOf("docs/deploy/install-script.md")).Split("```");
        var commands = blocks.Single(block => block.Contains("mkdir packed", StringComparison.Ordinal))["sh".Length..];

        var ran = Run.Program("bash", ["-ec", "umask 022" + commands], directory: Scratch.Path);

        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        var mode = File.GetUnixFileMode(Scratch["packed/server1.tgz"]);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);
        Assert.Equal("*\n", File.ReadAllText(Scratch["packed/.gitignore"]));
    }

    /// <summary>With <c>--restart-when-safe</c>, a reload takes the lock if one of these lines is new.</summary>
    [ConditionalTheory(Needs.Time)]
    [InlineData("localhost:80", "localhost:81", "web")]
    [InlineData("id: a", "id: b", "web")]
    [InlineData("port: 21000", "port: 21001", "web-sidecar-proxy")]
    [InlineData("tags: [old]", "tags: [new]", "")]
    public void an_export_shows_whose_checks_have_changed(string old, string next, string services)
    {
        const string WithService = """
            consul: { version: 1.21.4 }
            agent: { data_dir: /opt/consul, connect: { enabled: true }, ports: { grpc: 8502 } }
            services:
              web:
                id: a
                port: 80
                tags: [old]
                check: { tcp: "localhost:80", interval: 5s }
                connect: { sidecar_service: { port: 21000 } }
            datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
            """;

        var changed = ListChecks(Edit(WithService, old, next)).Except(ListChecks(WithService));

        Assert.Equal(services, string.Join(' ', changed.Select(line => line.Split(' ')[^1])));

        IEnumerable<string> ListChecks(string inventory)
        {
            Scratch.Write(InventoryFile, inventory);
            Export("second");
            return File.ReadAllLines(Scratch["second/server1/export.conf"])
                .Where(line => line.StartsWith("checks=", StringComparison.Ordinal));
        }
    }

    private void Export(string name)
    {
        var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null) { Clock = new Clock(Now) };
        string[] arguments = ["export", Scratch[InventoryFile], "server1", "-o", Scratch[name], "--secrets", Keys];
        Assert.Equal(0, CommandRunner.Run(arguments, context));
    }

    private ProgramResult Install(string name, params string[] options) =>
        Run.Program("bash", [Scratch[$"{name}/server1/install.sh"], "apply", "--root", Scratch["image"], .. options]);

    private void AssertRefused(string name, string error)
    {
        var before = Files(Scratch["image"]);
        var ran = Install(name);
        Says(error, ran.Error);
        Assert.Equal(1, ran.ExitCode);
        Assert.Equal(before, Files(Scratch["image"]));
    }
}
