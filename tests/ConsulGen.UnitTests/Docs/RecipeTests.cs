namespace ConsulGen.Tests.Docs;

/// <summary>Each recipe, added to a small inventory, has no warning, and does what its heading says.</summary>
public sealed partial class RecipeTests
{
    private const string Page = "docs/generate/recipes.md";

    private const string Base = """
        consul: { version: 2.0.4 }
        datacenters:
          dc1:
            servers: { hosts: { "node[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { "client[1:2]": { address: "10.0.1.[1:2]" } } }
        """;

    private const string Export = """
        { "_meta": { "hostvars": { "a1": { "ansible_host": "10.0.9.1" }, "a2": { "ansible_host": "10.0.9.2" } } },
          "consul": { "hosts": ["a1", "a2"] } }
        """;

    private const string Move = "Move services from ansible-consul";
    private const string NomadJob = "Scrape Nomad's servers and clients";

    private const string Config = "rootfs/etc/consul.d/consul.hcl";

    /// <summary>For each heading: a file below <c>hosts</c>, and a text that only the recipe puts there.</summary>
    private static readonly Dictionary<string, (string File, string Text)> Results = new()
    {
        ["Take hosts from Ansible"] = ($"dc1/node1/{Config}", "10.0.9.2"),
        ["Register a service on some hosts"] = ("dc1/web2/rootfs/etc/consul.d/service-web.hcl", "//10.0.2.2:80/health"),
        ["Run a script as a health check"] = ($"dc1/client1/{Config}", "check_disk\", \"-w\", \"20%\"]"),
        ["Run a command when a key changes"] = (
            "dc1/client1/rootfs/etc/consul.d/consul-watches.json",
            "\"web/limit\""
        ),
        ["Change one host's data directory"] = ($"dc1/client2/{Config}", "data_dir = \"/srv/consul\""),
        ["Set a systemd directive"] = ("dc1/node1/rootfs/etc/systemd/system/consul.service", "LimitNOFILE=131072"),
        ["Set an environment variable, such as a proxy"] = (
            "dc1/node1/rootfs/etc/systemd/system/consul.service",
            "Environment=\"NO_PROXY=10.0.0.0/8,.consul\""
        ),
        ["Install your own file"] = ("dc1/node1/rootfs/etc/motd", "node1, server of dc1"),
        ["Send metrics to StatsD"] = ($"dc1/node1/{Config}", "statsd_address = \"127.0.0.1:8125\""),
        ["Write a log file"] = ("dc1/node1/rootfs/etc/systemd/system/consul.service", "/var/log/consul"),
        ["Bind to an interface"] = ($"dc1/node1/{Config}", "{{ GetInterfaceIP \\\"eth1\\\" }}"),
        ["Write JSON instead of HCL"] = ("dc1/node1/rootfs/etc/consul.d/consul.json", "\"node_name\": \"node1\""),
        ["Use other ports on some hosts"] = ($"dc1/client1/{Config}", "18500"),
        ["Run a second agent on a machine"] = ("dc1/client2b/rootfs/etc/consul-b.d/consul.hcl", "18301"),
        ["Give a host a fixed node ID"] = ($"dc1/client2/{Config}", "09d82408-bc4f-49e0-5555-61ef1d4842f7"),
        ["Use other values in each environment"] = ($"dc1/node1/{Config}", "log_level = \"DEBUG\""),
        ["Add a second datacenter"] = ($"dc2/east1/{Config}", "primary_datacenter = \"dc1\""),
        ["Give an application a token"] = ("dc1/client1/install.conf", "/etc/consul-apps/billing/token"),
        ["Take the gossip key from Ansible Vault"] = ("dc1/client1/install.conf", "gossip"),
        ["Rename a host"] = ($"dc1/client2/{Config}", "node_name = \"billing1\""),
        ["Use a new Consul version"] = ("dc1/node1/install.conf", ConsulVersion.Recommended.ToString()),
    };

    public static TheoryData<string> Headings => [.. Results.Keys];

    [Theory]
    [MemberData(nameof(Headings))]
    public void a_recipe_does_what_it_says(string heading)
    {
        var (file, text) = Results[heading];

        var inventory = Compile(ReadBlock(heading));

        Assert.Empty(inventory.Findings.Where(f => f.Severity > Severity.Info && !IsAboutAge(f)).Select(Inputs.Show));
        var after = Inputs.Built(inventory, vendor: true).Text("hosts/" + file);
        Assert.Contains(text, after, StringComparison.Ordinal);
        var before = Inputs.Built(Compile(""), vendor: true).Files.FirstOrDefault(f => f.Path == "hosts/" + file);
        Assert.DoesNotContain(text, before?.Text ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void a_silenced_warning_is_gone()
    {
        Assert.Contains(Compile("").Findings, f => f.Rule == "unmaintained-release");
        var findings = Compile(ReadBlock("Silence a warning")).Findings;
        Assert.DoesNotContain(findings, f => f.Rule is "unmaintained-release" or "unused-suppression");
    }

    [Fact]
    public void inspect_names_the_origin_of_a_value()
    {
        var words = ReadBlock("Find out why a host has a value").Trim().Split(' ');
        var ran = Tool.RunWith(Base, [.. words[1..], "-"]);
        Assert.Matches(@"10\.0\.1\.2.*<stdin>:5", ran.Out);
    }

    [Fact]
    public void the_job_for_nomad_selects_its_http_ports()
    {
        var inventory = Compile(ReadBlock(NomadJob));

        Assert.Empty(inventory.Findings.Where(f => f.Severity > Severity.Info && !IsAboutAge(f)).Select(Inputs.Show));
        var jobs = Inputs.Built(inventory).Text("prometheus/consul.scrape.yml");
        Assert.Matches("""services: \["nomad", "nomad-client"]\s+tags: \["http"]""", jobs);
        Assert.DoesNotContain("target_label: \"datacenter\"", jobs, StringComparison.Ordinal);
    }

    [Fact]
    public void the_services_of_ansible_consul_move_with_a_loop()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write(
            "hosts.json",
            """
            { "s1": "10.0.0.1",
              "s2": { "address": "10.0.0.2", "consul_services": [{ "name": "web", "port": 80, "tags": ["blue"] }] },
              "s3": { "address": "10.0.0.3", "consul_services": [{ "name": "job", "checks": [{ "ttl": "5m" }] }] } }
            """
        );
        const string rest = """
            consul: { version: 2.1.1 }
            acl: true
            datacenters: { dc1: { servers: { hosts_from: {} } } }
            """;

        var built = Tool.Run("build", scratch.Write("x.yml", $"{ReadBlock(Move)}\n{rest}"), "-o", scratch["out"]);

        Assert.True(built.ExitCode == 0, built.Out);
        var files = Directory.GetFiles(scratch["out/x/hosts"], "service-*", SearchOption.AllDirectories);
        Assert.Collection(
            files.Order(StringComparer.Ordinal).Select(File.ReadAllText),
            web => Assert.Matches("(?s)name += \"web\".*port += 80.*blue", web),
            job => Assert.Matches("(?s)name += \"job\".*ttl += \"5m\"", job)
        );
    }

    [Fact]
    public void each_recipe_has_a_test()
    {
        var headings = Recipe().Matches(DocPage.Text(Page)).Select(recipe => recipe.Groups["heading"].Value);
        string[] withOwnTest = [Move, NomadJob, "Find out why a host has a value", "Silence a warning"];
        Assert.Equal(withOwnTest, headings.Except(Results.Keys));
    }

    private static bool IsAboutAge(Finding finding) => RuleCatalog.All[finding.Rule].IsAboutReleaseAge;

    private static string ReadBlock(string heading) =>
        Recipe().Matches(DocPage.Text(Page)).Single(r => r.Groups["heading"].Value == heading).Groups["block"].Value;

    private static Compilation Compile(string recipe)
    {
        var text = recipe.StartsWith("extends:", StringComparison.Ordinal) ? recipe : $"extends: base.yml\n{recipe}";
        return Inputs.CompileFiles(
            [new SourceText("prod.yml", text)],
            "prod",
            read: (path, _) => new FileResult(new SourceText(path, path == "base.yml" ? Base : Export))
        );
    }

    [GeneratedRegex(@"(?ms)^## (?<heading>[^\n]+)\n.*?^```\w+\n(?<block>.*?)^```")]
    private static partial Regex Recipe();
}
