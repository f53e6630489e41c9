using System.Runtime.Versioning;

namespace ConsulGen.Tests.Install;

/// <summary>What <c>install.sh</c> tells the deployment engine, and what it keeps for a way back.</summary>
[SupportedOSPlatform("linux")]
public sealed class InstallReportTests : IDisposable
{
    private const string Trusted = "/etc/ssl/trusted.pem";
    private const string WithFirewall = ImageHost.Inventory + "\nfirewall: nftables";

    private static readonly string WithFile = ImageHost.Inventory.Replace(
        "  data_dir:",
        $"  tls: {{ https: {{ ca_file: {Trusted} }} }}\n  data_dir:",
        StringComparison.Ordinal
    );

    private readonly ImageHost _host = new();

    public InstallReportTests() => _host.AddSecret("rootfs" + Trusted, "ours");

    public void Dispose() => _host.Dispose();

    [ConditionalTheory(Needs.Time)]
    [InlineData("apply", "theirs")]
    [InlineData("rollback", "theirs")]
    [InlineData("remove", "theirs")]
    [InlineData("apply", "ours")]
    public void a_replaced_file_comes_back(string subcommand, string content)
    {
        Succeed("apply");
        _host.Write(Trusted, content);
        File.SetUnixFileMode(_host.Root + Trusted, (UnixFileMode)0b110_100_100);
        _host.Build(WithFile);
        Succeed("apply", "--keep-rollback");
        Assert.StartsWith("ours", _host.Read(Trusted), StringComparison.Ordinal);

        _host.Build(ImageHost.Inventory);
        Succeed(subcommand);

        Assert.Equal(content, _host.Read(Trusted));
        Assert.False(Directory.Exists(_host.Root + "/var/lib/consulgen/originals"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_replaced_file_is_kept_again_after_its_return_was_rolled_back()
    {
        _host.Write(Trusted, "theirs");
        _host.Build(WithFile);
        Succeed("apply");
        _host.Build(ImageHost.Inventory);
        Succeed("apply", "--keep-rollback");

        Assert.Equal(["rolled_back yes", "summary rolled back"], Succeed("rollback"));

        Assert.StartsWith("ours", _host.Read(Trusted), StringComparison.Ordinal);
        Succeed("remove");
        Assert.Equal("theirs", _host.Read(Trusted));
    }

    [ConditionalTheory(Needs.Time)]
    [InlineData("nftables")]
    [InlineData("firewalld")]
    [InlineData("ufw")]
    public void a_new_header_changes_files_without_their_effects(string firewall)
    {
        var inventory = $"{ImageHost.Inventory}\nfirewall: {firewall}";
        _host.Build(inventory);
        Succeed("apply");
        inventory += "\nheader: \"Ours\\n\\nAsk us.\"";

        _host.Build(inventory);
        var report = Check("change", "firewall");
        Assert.Contains("change /etc/consul.d/consul.hcl", report);
        Assert.DoesNotContain("firewall rules", report);

        const string Client = "dc1: { clients: { hosts: { c1: { address: 10.0.7.7 } } },";
        _host.Build(inventory.Replace("dc1: {", Client, StringComparison.Ordinal));
        Assert.Contains("firewall rules", Check("firewall"));
    }

    /// <summary>Consul would merge the package's file with ours.</summary>
    [ConditionalFact(Needs.Time)]
    public void an_old_configuration_file_comes_back_only_when_the_agent_is_removed()
    {
        const string Config = "/etc/consul.d/consul.hcl";
        _host.Write(Config, "theirs");
        Succeed("apply");
        _host.Build(ImageHost.Inventory.Replace("1.21.4", "1.21.4, config_format: json", StringComparison.Ordinal));

        Succeed("apply");
        Assert.False(File.Exists(_host.Root + Config));
        Succeed("remove");
        Assert.Equal("theirs", _host.Read(Config));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void only_the_last_change_can_be_rolled_back()
    {
        Succeed("apply", "--keep-rollback");
        _host.Build(WithFile);
        Succeed("apply");

        Assert.Equal(["summary nothing to roll back"], Succeed("rollback"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_server_remembers_that_it_had_data()
    {
        const string Id = "5f0e8a3c-1111-4222-8333-444455556666";
        _host.Write("/opt/consul/raft/raft.db", "");
        _host.Write("/opt/consul/node-id", Id);
        Succeed("apply");
        Assert.Equal(["has_data yes", "node_id " + Id], Check("has_data", "had_data", "node_id"));

        Directory.Delete(_host.Root + "/opt/consul", recursive: true);
        Succeed("apply");

        Assert.Equal(["had_data yes"], Check("has_data", "had_data", "node_id"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_takeover_names_the_members_that_the_agent_would_join()
    {
        _host.Write(
            "/opt/consul/serf/local.snapshot",
            "alive: left 10.9.0.9:8301\nleave\nalive: web1 10.0.0.1:8301\nalive: gone 10.9.0.1:8301\nclock: 4\n"
                + "alive: s2 10.9.0.2:8301\nalive: s6 [fd00::6]:8301\nnot-alive: gone\n"
        );

        Assert.Equal(["knows s2 10.9.0.2", "knows s6 fd00::6"], Check("knows"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_takeover_names_services_that_stop_and_modes_that_change_and_a_rollback_restores_the_modes()
    {
        const UnixFileMode Open = (UnixFileMode)0b111_101_101;
        _host.Write("/opt/consul/serf/local.snapshot", "");
        _host.Write("/etc/consul.d/shop.json", """{"service": {"name": "shop"}}""");
        _host.Write("/etc/consul.d/old.hcl", "enable_central_service_config = true");
        File.SetUnixFileMode(_host.Root + "/opt/consul", Open);

        var problems = string.Join('\n', Check("problem"));
        Assert.Matches("the directory /opt/consul changes, .*mode 755 -> 750", problems);
        Assert.Matches("services and checks of /etc/consul.d/shop.json stop working", problems);
        Assert.DoesNotContain("old.hcl", problems, StringComparison.Ordinal);

        Succeed("apply", "--keep-rollback");
        Assert.NotEqual(Open, File.GetUnixFileMode(_host.Root + "/opt/consul"));
        Succeed("rollback");
        Assert.Equal(Open, File.GetUnixFileMode(_host.Root + "/opt/consul"));
    }

    [ConditionalFact(Needs.Time)]
    public void a_retry_after_the_first_installation_is_no_takeover_unless_another_agent_has_run_since()
    {
        const string Snapshot = "/opt/consul/serf/local.snapshot";
        Succeed("apply", "--keep-rollback");
        _host.Write(Snapshot, "");
        Succeed("rollback");
        Assert.Empty(Check("takeover"));

        File.SetLastWriteTimeUtc(_host.Root + Snapshot, DateTime.UtcNow.AddMinutes(1));
        Assert.Equal(["takeover yes"], Check("takeover"));

        // The rollback of a takeover leaves the other agent's data.
        File.SetLastWriteTimeUtc(_host.Root + Snapshot, DateTime.UtcNow);
        Succeed("apply", "--keep-rollback");
        Succeed("rollback");
        Assert.Equal(["takeover yes"], Check("takeover"));
    }

    [ConditionalFact(Needs.Time)]
    public void says_whether_only_the_firewall_changes()
    {
        const string Client = "dc1: { clients: { hosts: { c1: { address: 10.0.7.7 } } },";
        var grown = WithFirewall.Replace("dc1: {", Client, StringComparison.Ordinal);
        Succeed("apply");
        _host.Build(WithFirewall);
        Assert.Empty(Check("firewall"));
        Succeed("apply");

        _host.Build(grown.Replace("port: 80", "port: 81", StringComparison.Ordinal));
        Assert.Equal(["firewall rules"], Check("firewall"));
        _host.Build(grown);
        Assert.Equal(["firewall rules", "firewall only"], Check("firewall"));

        // An image has no firewall to load them into.
        Assert.Equal(["summary no firewall to load"], Succeed("firewall", "--admit", "10.0.0.9"));
        Assert.Equal(["summary nothing to do"], Check("summary"));
    }

    [ConditionalTheory(Needs.Time)]
    [InlineData("/etc/consul.d/zz.hcl", "encrypt_verify_incoming = false", "encrypt_verify_incoming")]
    [InlineData("/etc/consul.d/zz.json", "{\"acl\": {\n  \"enabled\": false}}", "acl.enabled")]
    [InlineData("/etc/consul.d/zz.hcl", "acl { tokens { dns = \"x\"\n agent = \"hidden\" } }", "tokens.agent")]
    [InlineData("/etc/systemd/system/consul.service.d/a.conf", "[Service]\nUser=root", "User")]
    [InlineData(
        "/etc/systemd/system/consul.service.d/a.conf",
        "ExecStart=/bin/consul agent -hcl=encrypt_verify_outgoing=false",
        "encrypt_verify_outgoing"
    )]
    [InlineData("/etc/systemd/system/consul.service.d/a.conf", "[Service]\nNice=1", null)]
    [InlineData("/etc/consul.d/zz.hcl", "# encrypt_verify_incoming = false\nconnect { enabled = false }", null)]
    [InlineData("/etc/consul.d/zz.hcl", "encrypt_verify_incoming = true", null)]
    public void a_foreign_file_that_overrides_security_is_broken(string path, string text, string? key)
    {
        Succeed("apply");
        _host.Write(path, text);

        var ran = _host.Call("check", "--porcelain");

        Assert.Equal(key is null ? 0 : 3, ran.ExitCode);
        Assert.Equal(["foreign " + path], Check("foreign", "action"));
        Assert.Equal(
            key is null ? [] : [$"broken {path} overrides {key}"],
            Check("broken").Select(line => line.Split(". ")[0])
        );
        Assert.DoesNotContain("hidden", ran.Out + ran.Error, StringComparison.Ordinal);
    }

    [ConditionalTheory(Needs.Time)]
    [InlineData("", "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"", "redhat")]
    [InlineData("os_family: redhat", "ID=ubuntu\nID_LIKE=debian", "debian")]
    [InlineData("os_family: redhat", "ID=\"rhel\"", null)]
    [InlineData("", "ID=flatcar\nNAME=\"not fedora\"", null)]
    public void a_host_of_another_family_is_refused(string setting, string release, string? family)
    {
        _host.Write("/etc/os-release", release);
        _host.Build($"{ImageHost.Inventory}\ndns_forward: unbound\n{setting}");

        var ran = _host.Install();

        Assert.Equal(family is null ? 0 : 1, ran.ExitCode);
        Assert.Equal(family is not null, ran.Error.Contains($"`os_family: {family}`", StringComparison.Ordinal));
        var directory = setting.Length > 0 ? "conf.d" : "unbound.conf.d";
        Assert.Equal(family is null, File.Exists($"{_host.Root}/etc/unbound/{directory}/consul.conf"));
    }

    [ConditionalFact(Needs.LinuxHostAsRoot)]
    public void a_directory_that_it_created_is_compared()
    {
        const UnixFileMode Open = (UnixFileMode)0b111_101_101;
        _host.Build(WithFile);
        Succeed("apply");
        Assert.Equal(Open, File.GetUnixFileMode(_host.Root + "/etc/ssl"));
        File.SetUnixFileMode(_host.Root + "/etc/ssl", (UnixFileMode)0b111_000_000);

        Assert.Equal(["problem the directory /etc/ssl needs another owner or mode"], Check("problem"));

        Succeed("apply");
        Assert.Equal(Open, File.GetUnixFileMode(_host.Root + "/etc/ssl"));
    }

    [ConditionalFact(Needs.Time)]
    public void the_directory_of_a_units_log_is_created_but_never_taken()
    {
        const UnixFileMode Open = (UnixFileMode)0b111_101_101;
        const string Logs = "StandardOutput: 'append:/var/log/new/out', StandardError: 'append:/srv/team/errors'";
        _host.Build($"systemd: {{ Service: {{ {Logs} }} }}\n{ImageHost.Inventory}");
        Directory.CreateDirectory(_host.Root + "/srv/team");
        File.SetUnixFileMode(_host.Root + "/srv/team", Open);

        Succeed("apply");

        Assert.Equal((UnixFileMode)0b111_101_000, File.GetUnixFileMode(_host.Root + "/var/log/new"));
        Assert.Equal(Open, File.GetUnixFileMode(_host.Root + "/srv/team"));
        Succeed("check");
    }

    [ConditionalFact(Needs.Time)]
    public void the_last_removal_keeps_only_snapshots()
    {
        Succeed("apply", "--keep-rollback");
        foreach (var name in new[] { "prod.lock", "prod.deployment", "snapshots/before.snap" })
            _host.Write("/var/lib/consulgen/" + name, "");

        Succeed("remove");

        var left = Directory.GetFiles(_host.Root, "*", SearchOption.AllDirectories);
        Assert.Equal([_host.Root + "/var/lib/consulgen/snapshots/before.snap"], left);
    }

    [ConditionalFact(Needs.Time)]
    public void the_error_of_another_program_starts_with_the_host()
    {
        _host.Write("/etc/systemd", "a file instead of a directory");

        var ran = _host.Install();

        Assert.Equal(1, ran.ExitCode);
        Assert.All(ran.Error.TrimEnd().Split('\n'), l => Assert.StartsWith("web1: ", l, StringComparison.Ordinal));
        Assert.False(File.Exists(_host.Root + "/etc/consul.d/consul.hcl"));
    }

    private string[] Succeed(string subcommand, params string[] options)
    {
        var ran = _host.Call(subcommand, ["--porcelain", .. options]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        return ran.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private string[] Check(params string[] keys) =>
        [.. _host.Call("check", "--porcelain").Out.Split('\n').Where(line => keys.Contains(line.Split(' ')[0]))];
}
