namespace ConsulGen.Tests.Commands;

/// <summary>The inventory's <c>templates</c> replace built-in ones.</summary>
public sealed class ReplacedTemplateTests : IDisposable
{
    private const string Inventory = """
        name: own
        consul: { version: 1.21.4 }
        agent: { client_addr: 0.0.0.0, limits: { http_max_conns_per_client: 1000 } }
        firewall: nftables
        prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], address: 10.0.9.1 }
        datacenters:
          dc1:
            servers:
              systemd: { Service: { Nice: 5 } }
              hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
            load_balancers:
              software: haproxy
              listeners: { servers: [http] }
              hosts:
                lb: { address: 10.0.0.9 }
                web: { address: 10.0.0.8, software: nginx, nginx: { proxy_timeout: 20m, upstream: { server: down } } }

        """;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    public static TheoryData<string> Examples => [.. Repository.Inventories];

    [Theory]
    [MemberData(nameof(Examples))]
    public void copies_of_the_printed_templates_give_the_same_files(string example)
    {
        BuildExample(example, Tool.Run("template").Lines.ToDictionary(n => n, n => Tool.Run("template", n).Out));

        var expected = ExampleBundles.Build(example).Files.ToDictionary(file => file.Path, file => file.Text);
        var bundle = Assert.Single(Directory.GetDirectories(_scratch["output"]));
        Assert.All(Directory.GetFiles(bundle, "*", SearchOption.AllDirectories), file =>
        {
            // Replaced alerts have no tests.
            if (Path.GetFileName(file) != Manifest.FileName)
                Assert.Equal(expected[Path.GetRelativePath(bundle, file).Replace('\\', '/')], File.ReadAllText(file));
        });
    }

    public static IEnumerable<object[]> ReleasesWithExamples =>
        from release in Releases from example in Repository.Inventories select new object[] { release, example };

    /// <summary>The changelog's earlier versions, since the first one whose templates stay valid.</summary>
    private static IEnumerable<string> Releases =>
        Regex.Matches(DocPage.Text("CHANGELOG.md"), @"(?m)(?<=^## )[\d.]+")
            .Select(heading => heading.Value)
            .Where(version => version != Manifest.OwnVersion && Version.Parse(version) >= new Version(0, 3));

    [Theory]
    [MemberData(nameof(ReleasesWithExamples))]
    public void copies_of_a_released_version_still_work(string release, string example)
    {
        var files = Directory.GetFiles(Repository.PathOf($"tests/templates/{release}"));

        BuildExample(example, files.ToDictionary(file => Path.GetFileNameWithoutExtension(file), File.ReadAllText));

        var bundle = Assert.Single(Directory.GetDirectories(_scratch["output"]));
        var forHosts = ExampleBundles.Build(example).Files.Where(file => file.Path.Split('/').Contains("rootfs"));
        Assert.All(forHosts, file => Assert.Equal(file.Text, File.ReadAllText(Path.Join(bundle, file.Path))));
    }

    [Fact]
    public void a_changed_line_reaches_the_bundle()
    {
        var text = Tool.Run("template", "haproxy.cfg").Out.Replace("leastconn", "first", StringComparison.Ordinal);
        Assert.Equal(0, Build("haproxy.cfg", text).ExitCode);
        var file = Read("hosts/dc1/lb/rootfs/etc/haproxy/consul/haproxy.cfg");
        Assert.Contains("\n    balance first\n", file, StringComparison.Ordinal);
    }

    [Fact]
    public void each_host_is_rendered_with_its_own_name()
    {
        Assert.Equal(0, Build("nftables.nft", "# {{ hosts | upcase | comment }}").ExitCode);
        Assert.Equal("# S2 OF DC1\n", Read("hosts/dc1/s2/rootfs/etc/nftables.d/consul.nft"));
    }

    [Fact]
    public void values_are_escaped_and_the_inventorys_directives_still_apply()
    {
        const string Unit = """
            [Service]
            {% assign text = node_name | append: " 5% $x" %}
            ExecStart=/bin/a {{ text }}
            A={{ text | raw }}
            B={{ text | systemd_line }}
            {% capture twice %}{{ text }}{% endcapture %}C={{ twice }}
            """;
        Assert.Equal(0, Build("consul.service", Unit).ExitCode);
        Assert.Equal(
            """
            [Service]
            ExecStart=/bin/a "s1 5%% $$x"
            A=s1 5% $x
            B=s1 5%% $x
            C="s1 5%% $$x"
            Nice=5

            """,
            Read("hosts/dc1/s1/rootfs/etc/systemd/system/consul.service")
        );
    }

    [Fact]
    public void nginx_directives_apply_to_any_layout_and_leave_other_blocks_alone()
    {
        const string Streams = """
            # Our own layout.
            upstream consul_servers_http { server 10.0.0.1:8500 weight=2; }
            server { listen 8500; proxy_pass consul_servers_http; proxy_timeout 1m; } # API
            server { listen 5432; proxy_pass database; proxy_timeout 1m; }

            """;
        Assert.Equal(0, Build("nginx.conf", Streams).ExitCode);
        Assert.Equal(
            """
            # Our own layout.
            upstream consul_servers_http { server 10.0.0.1:8500 down; }
            server { listen 8500; proxy_pass consul_servers_http; proxy_timeout 20m; } # API
            server { listen 5432; proxy_pass database; proxy_timeout 1m; }

            """,
            Read("hosts/dc1/web/rootfs/etc/nginx/stream.d/consul.conf")
        );
    }

    [Fact]
    public void the_runbook_lists_replaced_alerts()
    {
        const string Rules = "groups: [{ name: own, rules: [{ alert: Mine, expr: \"absent({{ leader }})\" }] }]";
        Assert.Equal(0, Build("alerts.yml", Rules).ExitCode);
        Assert.Contains("## Mine\n", Read("prometheus/rules/README.md"), StringComparison.Ordinal);
        Assert.False(File.Exists(_scratch["out/own/prometheus/rules/consul.rules.test.yml"]));
    }

    [Theory]
    [InlineData("haproxy.cfg", "a\n{% for l in listeners %}\n  {{ l.nmae }}\n{% endfor %}", "3:8", "`name`?")]
    [InlineData("consul.service", "a\n{{ usr }}", "2:4", "Did you mean `user`?")]
    [InlineData("consul.service", "a\n{{ user | shout }}", "2:11", "shout")]
    [InlineData("haproxy.cfg", "a\n  {% if has_dns_names %}\n  {% fi %}\n", "3:", "fi")]
    [InlineData("haproxy.cfg", "a\n{{ listeners }}", "2:4", "gives a list")]
    [InlineData("haproxy.cfg", "a\n{% if role == 'lb' %}{% endif %}", "2:16", "No host can have the role")]
    [InlineData("haproxy.cfg", "a\n{{ listeners.first }}", "2:4", "is a mapping, not text")]
    [InlineData("nginx.conf", "server {", "1:1", "Line 1 of the result opens a block")]
    [InlineData("alerts.yml", "groups: [", "1:1", "isn't valid YAML")]
    [InlineData("README.md", "{{ nme }}", "1:4", "Did you mean `name`?")]
    public void a_mistake_is_one_finding_at_its_position(string name, string text, string position, string message)
    {
        var built = Build(name, text);

        Assert.Equal(1, built.ExitCode);
        var finding = Assert.Single(built.Lines, l => l.Contains("error invalid-template:", StringComparison.Ordinal));
        Assert.StartsWith($"{_scratch["own.liquid"]}:{position}", finding, StringComparison.Ordinal);
        Assert.Contains(message, built.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch["out"]));
    }

    [Theory]
    [InlineData("consul.service", "s[1:3]")]
    [InlineData("haproxy.cfg", "lb")]
    public void a_plan_shows_a_replaced_template(string name, string host)
    {
        Build(name, Tool.Run("template", name).Out + "# changed\n");
        var plan = Tool.Run("plan", _scratch.Write("old.yml", Inventory), _scratch["own.yml"], "--detailed-exitcode");
        Assert.InRange(plan.ExitCode, 3, 4);
        Assert.Contains("templates." + name, plan.Out, StringComparison.Ordinal);
        Assert.Contains(host, plan.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void an_unknown_name_is_wrong_usage()
    {
        var result = Tool.Run("template", "haproxy.conf");
        Assert.Equal((2, ""), (result.ExitCode, result.Out));
        Assert.Contains("haproxy.cfg", result.Error, StringComparison.Ordinal);
    }

    private void BuildExample(string example, Dictionary<string, string> templates)
    {
        foreach (var (name, text) in templates)
            _scratch.Write($"inventories/{name}.liquid", text);
        var inventory = _scratch.Write(
            $"inventories/{example}.yml",
            File.ReadAllText(Repository.PathOf($"inventories/{example}.yml"))
                + $"\ntemplates: {{ {string.Join(", ", templates.Keys.Select(name => $"{name}: {name}.liquid"))} }}\n"
        );
        var built = Tool.Run("build", inventory, "-o", _scratch["output"]);
        Assert.True(built.ExitCode == 0, built.Out + built.Error);
    }

    private ProgramResult Build(string name, string text)
    {
        _scratch.Write("own.liquid", text);
        var inventory = _scratch.Write("own.yml", $"{Inventory}templates: {{ {name}: own.liquid }}\n");
        return Tool.Run("build", inventory, "-o", _scratch["out"]);
    }

    private string Read(string path) => File.ReadAllText(_scratch["out/own/" + path]);
}
