namespace ConsulGen.Tests.Install;

/// <summary>What a copy of <c>rootfs</c> needs. The lab's <c>readme.sh</c> starts such hosts.</summary>
public sealed class CopiedRootfsTests
{
    private const string Host = "hosts/dc1/s1/";
    private const string Modes = Host + "rootfs/etc/tmpfiles.d/consulgen-consul.conf";
    private const string Unit = Host + "rootfs/etc/systemd/system/consul.service";

    [Theory]
    [InlineData("consul: { unit_dir: /lib/systemd/system }", "/usr/lib/systemd/system/consul.service")]
    [InlineData("consul: { config_dir: /var/run/consul.d }", "/run/consul.d/consul.hcl")]
    [InlineData("files: { a: { dest: /bin/a, text: a } }", "/usr/bin/a")]
    [InlineData("files: { a: { dest: /sbin/a, text: a } }", "/usr/sbin/a")]
    [InlineData("files: { a: { dest: /lib64/a, text: a } }", "/usr/lib64/a")]
    [InlineData("files: { a: { dest: /library/a, text: a } }", "/library/a")]
    [InlineData("os_family: redhat, files: { a: { dest: /etc/ssl/certs/a, text: a } }", "/etc/pki/tls/certs/a")]
    public void no_directory_has_the_path_of_a_link(string settings, string path)
    {
        var files = Build(settings);

        Assert.Contains($"{Host}rootfs{path}", files.Keys);
        Assert.Contains($" {path}\n", files[Host + "install.conf"], StringComparison.Ordinal);
        Assert.DoesNotContain(files.Keys, name => Regex.IsMatch(name, "/rootfs/(s?bin|lib(64)?|var/run)/"));
    }

    [Fact]
    public void two_spellings_of_a_path_conflict()
    {
        var inventory = Inventory("files: { a: { dest: /bin/a, text: a }, b: { dest: /usr/bin/a, text: b } }");
        Assert.Contains(Inputs.Compile(inventory).Findings, finding => finding.Rule == CustomFiles.Rule);
    }

    [Theory]
    [InlineData("agent: { data_dir: /data/consul }", "/data")]
    [InlineData("agent: { data_dir: /opt/shop }", "/opt/shop")]
    [InlineData("consul: { config_dir: /etc/shop }", "/etc/shop ")]
    [InlineData("consul: { config_dir: /opt/consul-bin, binary: /opt/consul-bin/consul }", "/opt/consul-bin ")]
    public void tmpfiles_leaves_out_directories_that_may_be_mounted_later_or_shared(string settings, string path) =>
        Assert.DoesNotContain(" " + path, Build(settings)[Modes], StringComparison.Ordinal);

    [Fact]
    public void tmpfiles_has_the_modes_of_install_conf()
    {
        const string Line = @"(?m)^(?:secret_)?file=(?!0644)(\S+ \S+ \S+) \S+ (.*)";
        var files = Build("gossip: true, tls: true, files: { a: { dest: /etc/a b, text: a, mode: '0600' } }");

        var expected =
            from match in Regex.Matches(files[Host + "install.conf"], Line)
            select $"z {Systemd.PathWord(match.Groups[2].Value)} {match.Groups[1].Value}";
        Assert.Equal(5, expected.Count());
        Assert.Empty(expected.Except(files[Modes].Split('\n')));
    }

    [Fact]
    public void a_new_service_changes_no_declaration()
    {
        var one = Build("services: { a: { port: 1 } }");
        Assert.Equal(one[Modes], Build("services: { b: { port: 2 }, c: { port: 3 } }")[Modes]);
    }

    [Fact]
    public void no_pattern_matches_the_file_of_an_unmanaged_service()
    {
        var modes = Build("services: { a: { port: 1 }, b: { port: 2, managed: false } }")[Modes];
        Assert.Equal(["service-a.hcl"], Regex.Matches(modes, @"service-\S+").Select(match => match.Value));
    }

    [Fact]
    public void an_agent_that_runs_as_root_declares_no_user() =>
        Assert.DoesNotMatch("/sysusers.d/", string.Concat(Build("consul: { user: root }").Keys));

    [Theory]
    [InlineData("gossip: true", true)]
    [InlineData("gossip: true, systemd: { Service: { ExecStartPre: null } }", true)]
    [InlineData("gossip: true, systemd: { Service: { ExecStartPre: ['', /bin/true] } }", true)]
    [InlineData("services: { a: { port: 1, token: { secret: token } } }", true)]
    [InlineData("services: { a: { port: 1 } }", false)]
    public void the_last_command_before_the_start_requires_the_secrets(string settings, bool hasSecrets)
    {
        var last = IniFile.Parse(Build(settings)[Unit]).Find("Service", "ExecStartPre").LastOrDefault();
        Assert.Equal(hasSecrets, last?.Text.EndsWith(" /etc/consul.d/secrets.json", StringComparison.Ordinal) is true);
    }

    [Fact]
    public void the_guards_cause_no_restart()
    {
        Assert.Equal(ReadHash("gossip: false"), ReadHash("gossip: true"));

        static string ReadHash(string settings) =>
            Regex.Match(Build(settings)[Host + "install.conf"], "unit_hash=(.+)").Groups[1].Captures.Single().Value;
    }

    private static Dictionary<string, string> Build(string settings) =>
        Inputs.Build(Inventory(settings), vendor: true).Files.ToDictionary(file => file.Path, file => file.Text);

    private static string Inventory(string settings) =>
        $$"""
            consul: { version: 1.21.4 }
            acl: false
            secrets: { token: { env: TOKEN } }
            datacenters: { dc1: { {{settings}}, servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """;
}
