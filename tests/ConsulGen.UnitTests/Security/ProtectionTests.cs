namespace ConsulGen.Tests.Security;

/// <summary>No way to write a protection leaves the cluster without it, and without a finding.</summary>
public sealed class ProtectionTests : IDisposable
{
    private const string Hosts = """
        consul: { version: 2.1.0 }
        datacenters:
          dc1:
            servers:
              hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }
            clients:
              hosts: { c1: { address: 10.0.1.1 } }

        """;

    /// <summary>The percent sign stands for the key. The indented ones continue <c>clients</c>.</summary>
    private static readonly string[] Mistakes =
    [
        "%:",
        "%:\n  # verify: full",
        "%:true",
        "%: yes",
        "%: on",
        "%: 1",
        "%: \"true\"",
        "%: enabled",
        "%: []",
        "%: {}",
        "%: true",
        "%: { enabled: true }",
        "%: { enabled: }",
        "%: { enable: true }",
        "%_enabled: true",
        "enable_%: true",
        "vars: { on: true }\n%: \"${vars.on}\"",
        "agent:\n  %: true",
        "agent:\n  %: {}",
        "agent:\n  %:",
        "agent:\n  %: { enabled: true }",
        "traits: { secure: { %: true } }",
        "      %: true",
        "%: true\n%: false",
    ];

    private static readonly Dictionary<string, Func<Agent, bool>> IsProtected = new()
    {
        ["gossip"] = agent => agent.Config["encrypt"] is SecretValue,
        ["tls"] = agent => agent.Tls.VerifyOutgoing(TlsSettings.Rpc) is not null,
        ["acl"] = agent => agent.Acl.DeniesByDefault,
        ["backup"] = agent => !agent.IsServer || agent.ActiveBackup is not null,
        ["firewall"] = agent => agent.Firewall is not null,
    };

    private readonly ScratchDirectory _scratch = new();

    public static TheoryData<string> Keys => [.. IsProtected.Keys];

    public static TheoryData<string> Switches => ["gossip", "tls", "acl", "backup"];

    public static TheoryData<string> Presets => [.. InitCommand.Presets];

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [MemberData(nameof(Keys))]
    public void a_key_protects_or_has_a_finding(string key) => Assert.All(Mistakes, mistake =>
        {
            var compilation = Inputs.Compile(Hosts + mistake.Replace("%", key, StringComparison.Ordinal));
            Assert.True(
                compilation.Findings.Any(f => f.Severity >= Severity.Warning)
                    || compilation.Topology.Agents.All(IsProtected[key])
            );
        });

    [Theory]
    [MemberData(nameof(Switches))]
    public void true_is_an_empty_block_and_false_is_null(string key)
    {
        Assert.Equal(Build($"{Hosts}{key}: {{}}"), Build($"{Hosts}{key}: true"));
        Assert.Equal(Build(Hosts), Build($"{Hosts}{key}: false"));
        Assert.NotEqual(Build(Hosts), Build($"{Hosts}{key}: true"));

        static List<string> Build(string yaml) =>
            [.. BundleBuilder.Build(Inputs.Compile(yaml).Topology).Files.Select(f => f.Path + f.Text)];
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    [InlineData("null", false)]
    public void true_keeps_the_settings_of_a_higher_level_and_of_a_base(string value, bool hasHttps)
    {
        var below = Inputs.Compile($"tls: {{ https: true }}\n{Hosts}      tls: {value}");
        var extending = Extend("tls: { https: true }", $"tls: {value}");
        Assert.All([below, extending], c => Assert.Equal(hasHttps, c.Topology.Agents[^1].Ports.Https.IsOpen));
    }

    [Theory]
    [InlineData("tls: true", "tls:")]
    [InlineData("agent: { log_level: WARN }", "agent:")]
    [InlineData("", "datacenters: { dc1: { clients: } }")]
    public void an_empty_key_does_not_remove_what_a_base_has(string lower, string upper) =>
        Assert.Equal("empty-value", Assert.Single(Extend(lower, upper).Findings).Rule);

    [Theory]
    [MemberData(nameof(Presets))]
    public void every_preset_is_secured(string preset)
    {
        var path = Path.Join(_scratch.Path, "new", "prod.yml");
        Assert.Equal(0, Tool.Run("init", path, "--preset", preset).ExitCode);
        Assert.All(Inputs.CompileFile(path).Topology.Agents, agent =>
        {
            Assert.All(["gossip", "tls", "acl"], key => Assert.True(IsProtected[key](agent)));
            Assert.False(Listening.IsOpen(agent, "http"));
        });
    }

    private static Compilation Extend(string lower, string upper) =>
        Inputs.CompileFiles(
            [new SourceText("prod.yml", "extends: base.yml\n" + upper)],
            "prod",
            read: (path, _) => new(new SourceText(path, Hosts + lower))
        );
}
