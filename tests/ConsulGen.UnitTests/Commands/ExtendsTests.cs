namespace ConsulGen.Tests.Commands;

[Collection(CurrentDirectory.Name)]
public sealed class ExtendsTests : IDisposable
{
    private const string Release = "consul: { version: 2.1.1 }\n";

    private const string Servers = """servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }""";

    private const string Cluster = Release + "datacenters: { dc1: { " + Servers + " } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("agent: { domain: a }", "agent: { log_json: true }", "agent: { domain: a, log_json: true }")]
    [InlineData("agent: { log_level: WARN }", "agent: { log_level: null }", "")]
    [InlineData("gossip: {}", "gossip: null", "")]
    [InlineData("agent: { recursors: [a.b] }", "agent: { recursors: [c.d] }", "agent: { recursors: [c.d] }")]
    [InlineData("agent: { recursors: [a.b] }", "agent: { recursors+: [c.d] }", "agent: { recursors: [a.b, c.d] }")]
    [InlineData("firewall: ufw", "firewall: { allow: {} }", "firewall: { tool: ufw }")]
    [InlineData("secrets: { tls: { env: A } }", "secrets: { tls: null }", "")]
    [InlineData("acl: { policies: { a: { operator: read } } }", "acl: { policies: { a: null } }", "acl: {}")]
    public void settings_follow_the_rules_of_inheritance(string inBase, string own, string flat) =>
        AssertSameBundle(Cluster + inBase, own, Cluster + flat);

    [Theory]
    [InlineData("null", "null")]
    [InlineData("{ hosts: { db: null } }", "{ hosts: { 'w[1:3]': { address: '10.0.1.[1:3]' } } }")]
    [InlineData(
        "{ hosts: { w2: null, db: null } }",
        "{ hosts: { w1: { address: 10.0.1.1 }, w3: { address: 10.0.1.3 } } }"
    )]
    [InlineData(
        "{ hosts: { w3: { agent: { log_level: WARN } }, db: null } }",
        "{ hosts: { 'w[1:2]': { address: '10.0.1.[1:2]' }, w3: { address: 10.0.1.3, agent: { log_level: WARN } } } }"
    )]
    public void hosts_can_be_removed_and_overridden(string own, string flat)
    {
        const string clients = "{ hosts: { 'w[1:3]': { address: '10.0.1.[1:3]' }, db: { address: 10.0.2.1 } } }";
        AssertSameBundle(With(clients), $"datacenters: {{ dc1: {{ clients: {own} }} }}", With(flat));

        static string With(string text) => $"{Release}datacenters: {{ dc1: {{ {Servers}, clients: {text} }} }}";
    }

    [Fact]
    public void a_shared_base_counts_once_and_later_bases_win()
    {
        _scratch.Write("root.yml", Cluster + "agent: { log_level: INFO, recursors+: [r.x] }");
        _scratch.Write("a/a.yml", "extends: ../root.yml\nagent: { log_level: WARN, recursors+: [a.x] }");
        _scratch.Write("b.yml", "extends: ./root.yml\nagent: { recursors+: [b.x] }");
        _scratch.Write("prod.yml", "extends: [a/a.yml, b.yml]");

        var values = Run(0, "inspect prod.yml --host s1");
        Assert.Matches("""log_level +"WARN" +a/a.yml:2:21""", values);
        Assert.Contains("""["r.x", "a.x", "b.x"]""", values, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("prod.yml", "loop: prod.yml -> prod.yml")]
    [InlineData("loop.yml", "loop: prod.yml -> loop.yml -> prod.yml")]
    [InlineData("none.yml", "There is no file none.yml")]
    [InlineData("../outside.yml", "outside of the repository")]
    [InlineData("/etc/x.yml", "absolute")]
    [InlineData(".git/x.yml", "belongs to Git")]
    [InlineData(".env", "must be a `.yml`")]
    [InlineData("[{ a: b }]", "must be a `.yml`")]
    public void a_base_that_cannot_be_used_is_the_only_finding(string name, string expected)
    {
        _scratch.Write("outside.yml", Cluster);
        _scratch.Write("repository/.git/x.yml", Cluster);
        _scratch.Write("repository/loop.yml", "extends: prod.yml");
        _scratch.Write("repository/prod.yml", $"extends: {name}");

        var ran = CurrentDirectory.Run(_scratch["repository"], "lint", "prod.yml");
        Assert.Equal((2, "1 error\n"), (ran.ExitCode, ran.Error));
        Assert.Contains(expected, ran.Out, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Unix)]
    public void no_base_comes_through_a_link_out_of_the_repository()
    {
        Directory.CreateDirectory(_scratch["repository"]);
        File.CreateSymbolicLink(_scratch["repository/link.yml"], "../outside.yml");
        a_base_that_cannot_be_used_is_the_only_finding("link.yml", "link.yml is a link to");
    }

    [Fact]
    public void paths_are_relative_to_the_file_that_names_them()
    {
        _scratch.Write("common/base.yml", Cluster + "files: { a: { template: t, dest: /etc/a } }");
        _scratch.Write("common/t", "common");
        _scratch.Write("envs/prod.yml", "extends: ../common/base.yml\nfiles: { b: { template: t, dest: /etc/b } }");
        _scratch.Write("envs/t", "own");

        Run(0, "build envs/prod.yml");
        Assert.Equal("common\n", File.ReadAllText(_scratch["output/prod/hosts/dc1/s1/rootfs/etc/a"]));
        Assert.Equal("own\n", File.ReadAllText(_scratch["output/prod/hosts/dc1/s1/rootfs/etc/b"]));
        _scratch.Write("common/t", "changed");
        Run(1, "build envs/prod.yml --check");
    }

    [Fact]
    public void an_incomplete_base_stands_for_the_inventories_that_extend_it()
    {
        _scratch.Write("base.yml", "traits: { spare: {} }\nagent: { Log_Level: WARN }\nacl: false\n");
        _scratch.Write("prod.yml", "extends: base.yml\n" + Cluster);
        _scratch.Write("test.yml", "extends: base.yml\n" + Cluster.Replace("10.0.", "10.1.", StringComparison.Ordinal));

        var findings = Run(1, "lint base.yml prod.yml test.yml");
        Assert.StartsWith("base.yml:2:10: error", findings, StringComparison.Ordinal);
        Assert.EndsWith("\n1 error\n", findings, StringComparison.Ordinal);
        Assert.Contains("base.yml: fixed 1 problem", Run(0, "lint base.yml --fix"), StringComparison.Ordinal);
        Assert.Contains("log_level: WARN", File.ReadAllText(_scratch["base.yml"]), StringComparison.Ordinal);
        Run(0, "build prod.yml");
        Assert.Contains("output/test is out of date", Run(1, "build base.yml --check"), StringComparison.Ordinal);
        Assert.Contains("consulgen lint DIR/*.yml", Run(1, "lint ."), StringComparison.Ordinal);
    }

    [Fact]
    public void a_directory_can_contain_its_base()
    {
        _scratch.Write("prod/base.yml", "agent: { log_level: INFO }");
        _scratch.Write("prod/main.yml", "extends: base.yml\nagent: { log_level: WARN }");
        _scratch.Write("prod/hosts.yml", Cluster);
        Assert.Matches("""log_level +"WARN" +prod/main.yml""", Run(0, "inspect prod --host s1"));
    }

    [Fact]
    public void an_overridden_secret_stays_hidden()
    {
        _scratch.Write("base.yml", Cluster + "agent: { encrypt: hunter2hunter2, nonsense: 1 }");
        _scratch.Write("prod.yml", "extends: base.yml\nagent: { encrypt: null }");
        Assert.Contains("encrypt: **************, nonsense", Run(1, "lint prod.yml"), StringComparison.Ordinal);
    }

    [Fact]
    public void a_transition_edits_copies_of_the_base()
    {
        _scratch.Write("old.yml", "name: prod\n" + Cluster);
        _scratch.Write("common/base.yml", Cluster + "acl: false\ngossip: {}\n");
        _scratch.Write("envs/prod.yml", "extends: ../common/base.yml\n");

        Assert.Matches("^t/1-keys/envs/prod.yml ", Run(0, "transition gossip-encryption old.yml envs/prod.yml -o t"));
        var values = Run(0, "inspect t/1-keys/envs/prod.yml --host s1");
        Assert.Matches("verify_outgoing +false +t/1-keys/common/base.yml", values);
        Assert.EndsWith("gossip: {}\n", File.ReadAllText(_scratch["common/base.yml"]), StringComparison.Ordinal);
    }

    private void AssertSameBundle(string inBase, string own, string flat)
    {
        _scratch.Write("base.yml", inBase);
        _scratch.Write("inventory.yml", "extends: base.yml\n" + own);
        _scratch.Write("flat/inventory.yml", flat);
        Run(0, "build");
        var compared = CurrentDirectory.Run(_scratch.Path, "build", "flat/inventory.yml", "--check");
        Assert.Equal((0, ""), (compared.ExitCode, compared.Out));
    }

    private string Run(int exitCode, string line)
    {
        var ran = CurrentDirectory.Run(_scratch.Path, line.Split(' '));
        Assert.True(ran.ExitCode == exitCode, ran.ToString());
        return ran.Out + ran.Error;
    }
}
