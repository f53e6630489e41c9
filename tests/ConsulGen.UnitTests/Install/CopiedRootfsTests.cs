namespace ConsulGen.Tests.Install;

/// <summary>What a copy of <c>rootfs</c> needs. The lab's <c>readme-copy.sh</c> starts such hosts.</summary>
public sealed class CopiedRootfsTests
{
    private const string Host = "hosts/dc1/s1/";
    private const string Setup = Host + "setup.sh";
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
    [InlineData("consul: { config_dir: /etc/shop }", "/etc/shop")]
    [InlineData("consul: { config_dir: /opt/consul-bin, binary: /opt/consul-bin/consul }", "/opt/consul-bin")]
    public void setup_leaves_a_config_dir_alone_that_may_be_shared(string settings, string path) =>
        Assert.DoesNotContain($" {path}\n", Build(settings)[Setup], StringComparison.Ordinal);

    [Fact]
    public void setup_has_the_files_and_modes_of_install_conf()
    {
        var files = Build("gossip: true, tls: true, files: { a: { dest: /etc/a b, text: a, mode: '0600' } }");

        var expected =
            from match in Regex.Matches(files[Host + "install.conf"], @"(?m)^(?:secret_)?file=(\S+ \S+) (\S+) \S+ (.*)")
            select $"{match.Groups[1].Value}:{match.Groups[2].Value} {match.Groups[3].Value}";
        Assert.Equal(6, expected.Count());
        Assert.Equal(
            expected.Append("0640 root:consul /etc/consul.d/secrets.json").Order(),
            files[Setup].Split('\n').Where(line => line.StartsWith('0')).Order()
        );
    }

    [Theory]
    [InlineData("tls: true, gossip: true", "/etc/consul.d/tls", "")]
    [InlineData("apps: { vault: {} }", "/etc/consul-apps /etc/consul-apps/vault", "")]
    [InlineData("consul: { config_dir: /opt/app/consul/config }", "", "/opt/app /opt/app/consul")]
    [InlineData("consul: { config_dir: /etc/shop }", "", "/etc/shop")]
    [InlineData("files: { a: { dest: /usr/local/lib/checks/a, text: a } }", "", "/usr/local/lib/checks")]
    [InlineData("files: { a: { dest: /etc/shop/a, text: a, mode: '0600' } }", "", "")]
    [InlineData("files: { a: { dest: /etc/sudoers.d/a, text: a } }", "", "")]
    [InlineData("files: { a: { dest: /root/.ssh/a, text: a } }", "", "")]
    public void setup_opens_the_directories_that_a_strict_umask_closes(string settings, string own, string shared)
    {
        var script = Build(settings)[Setup];

        Assert.Equal(own, Regex.Match(script, @"(?m)^chmod go\+rx (.*) #").Groups[1].Value);
        Assert.Equal(shared, Regex.Match(script, "(?m)^for path in (.*); do").Groups[1].Value);
    }

    [Theory]
    [InlineData("/data/consul/${node_name}/config", "'s,^/data/consul/[^/]*/,/data/consul/s1/,'")]
    [InlineData("/data/consul/${node_name}/dns1", "'s,^/data/consul/[^/]*/,/data/consul/s1/,'")]
    [InlineData("/data/consul-${node_name}", "'s,^/data/consul-[^/]*/,/data/consul-s1/,'")]
    [InlineData("/data/${node_name}/consul", "")]
    [InlineData("/data/consul/dns1", "")]
    public void only_the_files_of_other_agents_keep_no_parent_closed(string directory, string renaming)
    {
        var script = Build($"consul: {{ config_dir: '{directory}' }}")[Setup];

        Assert.Contains("for path in /data", script, StringComparison.Ordinal);
        Assert.Equal(renaming, Regex.Match(script, @" -type d \| sed (\S+) \| grep").Groups[1].Value);
    }

    [Theory]
    [InlineData("tls: false", "")]
    [InlineData("dns_forward: dnsmasq", "restarts dnsmasq.service")]
    [InlineData("files: { a: { dest: /etc/sysctl.d/a.conf, text: 'vm.swappiness=1' } }", "changes kernel settings")]
    [InlineData("consul: { service_manager: supervisor }", "")]
    public void setup_has_no_function_and_its_header_says_what_it_restarts(string settings, string effect)
    {
        var script = Build(settings)[Setup];

        Assert.DoesNotContain("()", script, StringComparison.Ordinal);
        Assert.StartsWith("# For 10.0.0.1, a server ", script.Split('\n')[2], StringComparison.Ordinal);
        Assert.Equal(effect, Regex.Match(script, @"(?m)^# Its first run (.*)\.$").Groups[1].Value);
        Assert.Equal(effect.Contains("restarts", StringComparison.Ordinal), Regex.IsMatch(script, "ctl restart"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void a_file_that_lacks_its_token_is_beside_rootfs(bool vendor)
    {
        var inventory = Inventory("acl: true, gossip: true, tls: true, apps: { vault: {} }");

        var files = Inputs.Build(inventory, vendor: vendor).Files;

        var own = files.Where(file => file.Path.StartsWith(Host, StringComparison.Ordinal));
        var file = Assert.Single(own, file => file.Text.Contains("@token@", StringComparison.Ordinal));
        Assert.Equal(Host + "templates/etc/consul-apps/vault/consul.hcl", file.Path);
    }

    [Theory]
    [InlineData("1.21.4")]
    [InlineData("1.14.11")]
    public void no_file_defines_an_unmanaged_service(string version)
    {
        const string Security = "acl: true, gossip: true, tls: true";
        var files = Build($"consul: {{ version: {version} }}, {Security}, services: {{ b: {{ managed: false }} }}");

        var own = files.Where(file => file.Key.StartsWith(Host, StringComparison.Ordinal));
        Assert.All(own, file => Assert.DoesNotMatch("\"b\"|service-b", file.Value));
    }

    [Fact]
    public void no_local_account_hides_one_of_a_directory_service()
    {
        var files = Build("consul: { user: svc, group: ops }");

        Assert.Contains("\ngetent group ops >/dev/null || groupadd ", files[Setup], StringComparison.Ordinal);
        Assert.Contains("\ngetent passwd svc >/dev/null || useradd ", files[Setup], StringComparison.Ordinal);
        Assert.DoesNotContain(files.Keys, path => Regex.IsMatch(path, "sysusers|tmpfiles"));
    }

    [Fact]
    public void an_agent_that_runs_as_root_gets_no_user() =>
        Assert.DoesNotContain("useradd", Build("consul: { user: root }")[Setup], StringComparison.Ordinal);

    [Theory]
    [InlineData("gossip: true", "")]
    [InlineData("services: { a: { port: 1, token: { secret: token } } }", " secrets.json")]
    public void a_committed_host_has_only_what_a_reviewer_needs(string settings, string template)
    {
        var paths = Inputs.Built(Inputs.Compile(Inventory(settings))).Files.Select(file => file.Path.Split('/'));

        var names = paths.Where(path => path is ["hosts", _, _, _]).Select(path => path[^1]).OrderDescending();
        Assert.Equal("setup.sh" + template, string.Join(' ', names));
    }

    [Theory]
    [InlineData("{ type: key, key: a, args: [/bin/a] }")]
    [InlineData("{ type: key, key: a, args: [/bin/a, a] }, { type: key, key: b, args: [/bin/a, b] }")]
    public void watches_rename_no_file(string watches)
    {
        const string Directory = Host + "rootfs/etc/consul.d/";
        var paths = Build($"agent: {{ watches: [{watches}] }}").Keys;

        Assert.Equal(
            [Directory + "consul-watches.json", Directory + "consul.hcl"],
            paths.Where(path => path.StartsWith(Directory, StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("envoy_stats_tags: [a=b]")]
    [InlineData("envoy_stats_tags: [a=b, c=d]")]
    public void a_list_in_the_config_of_a_proxy_renames_no_file(string config)
    {
        var proxy = $"connect: {{ sidecar_service: {{ proxy: {{ config: {{ {config} }} }} }} }}";
        var files = Build($"agent: {{ ports: {{ grpc: 8502 }} }}, services: {{ a: {{ port: 1, {proxy} }} }}");

        Assert.Contains(Host + "rootfs/etc/consul.d/service-a.hcl", files.Keys);
    }

    [Theory]
    [InlineData("true", "Read its log.' >&2; exit 1; }")]
    [InlineData("{ clients: auto_encrypt }", "its certificate.' >&2; }")]
    public void only_an_agent_that_waits_for_its_certificate_may_keep_its_port_closed(string tls, string timeout)
    {
        var files = Build($"tls: {tls}, clients: {{ hosts: {{ c1: {{ address: 10.0.1.1 }} }} }}");
        Assert.Contains(timeout + "\ndone\n", files["hosts/dc1/c1/setup.sh"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("client1", 125)]
    [InlineData("server1", 185)]
    public void a_host_of_init_is_short_enough_to_review(string host, int maxLines)
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal(0, Tool.Run("init", scratch["inventory.yml"]).ExitCode);

        var files = Inputs.Built(Inputs.Compile(File.ReadAllText(scratch["inventory.yml"]))).Files;
        var texts = files.Where(file => file.Path.Split('/') is ["hosts", _, var name, ..] && name == host);
        Assert.InRange(texts.Sum(file => file.Text.Count('\n')), 50, maxLines);
    }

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
