namespace ConsulGen.Tests.Install;

/// <summary>
/// install.sh restarts an agent only if the plan says so. It compares a hash of the settings that need a restart.
/// </summary>
public sealed class RestartSettingsTests
{
    private static readonly string[] Others = ["consul.", "systemd", "supervisor.", "services."];

    /// <summary>A plan can compare values, which a hash can't.</summary>
    private static readonly string[] ByValue =
    [
        "acl.default_policy",
        "acl_default_policy",
        "encrypt",
        "performance.raft_multiplier",
        "raft_logstore.backend",
        "ui_config.dir",
        "ui_dir",
        "auto_config.enabled",
        "auto_encrypt.tls",
    ];

    public static TheoryData<string> Changes => Cases.Names("plan");

    [Theory]
    [InlineData("log_level: DEBUG", "log_level: WARN", true)]
    [InlineData("log_level: DEBUG", "{}", true)]
    [InlineData("{}", "retry_join: [10.0.0.7]", true)]
    [InlineData("{}", "performance: { raft_multiplier: 1 }", false)]
    [InlineData("{}", "telemetry: { prefix_filter: [\"-consul.x\"] }", true)]
    [InlineData(
        "telemetry: { prefix_filter: [\"-consul.x\"], disable_hostname: true }",
        "telemetry: { disable_hostname: true }",
        true
    )]
    [InlineData("{}", "telemetry: { disable_hostname: true }", false)]
    [InlineData("{}", "telemetry: { disable_hostname: false }", true)]
    [InlineData("{}", "ports: { http: 8500 }", true)]
    [InlineData("bind_addr: 0.0.0.0, advertise_addr: \"${address}\"", "bind_addr: 0.0.0.0", true)]
    [InlineData("bind_addr: 0.0.0.0, advertise_addr_wan: \"${address}\"", "bind_addr: 0.0.0.0", true)]
    [InlineData("bind_addr: 0.0.0.0, advertise_addr: \"{{ GetPublicIP }}\"", "bind_addr: 0.0.0.0", false)]
    [InlineData("client_addr: \"::1 {{ GetPrivateIP }}\"", "client_addr: \"0::1 {{ GetPrivateIP }}\"", true)]
    [InlineData("client_addr: \"::1\"", "client_addr: \"::2\"", false)]
    [InlineData("log_rotate_duration: 24h", "log_rotate_duration: 12h", false)]
    [InlineData(
        "{}",
        "tls: { defaults: { ca_file: /etc/ca.pem, cert_file: /etc/c.pem, key_file: /etc/k.pem } }",
        false
    )]
    [InlineData(
        "tls: { defaults: { ca_file: /etc/ca.pem, cert_file: /etc/c.pem, key_file: /etc/k.pem } }",
        "tls: { defaults: { ca_file: /etc/ca2.pem, cert_file: /etc/c.pem, key_file: /etc/k.pem } }",
        true
    )]
    public void differs_where_a_reload_is_not_enough(string before, string after, bool isSame) =>
        Assert.Equal(isSame, Part(before) == Part(after));

    [Theory]
    [SampleData(nameof(Changes))]
    public void differs_wherever_a_plan_restarts(string name)
    {
        var inventories = Cases.Change("plan", name);
        var former = Inputs.Compile(inventories.Old, name);
        var latter = Inputs.Compile(inventories.New, name);
        if (former is not ResolvedInput { Topology: var old } || latter is not ResolvedInput { Topology: var next })
            return;
        var change = TopologyDifference.Compare(old, next, withFiles: !former.HasErrors && !latter.HasErrors);
        Assert.All(
            change.Agents.Where(a =>
                a is { Old.IsDeployed: true, New.IsDeployed: true }
                && a.Keys.Any(k => k.Class >= ChangeClass.Restart && !k.KeepsValue && Reaches(k.Path, a.Old))
            ),
            a => Assert.NotEqual(PartOf(a.Old!, old), PartOf(a.New!, next))
        );

        // A key that the old release doesn't know comes with an upgrade, which restarts the agent anyway.
        static bool Reaches(string path, Agent old) =>
            !Others.Any(o => path.StartsWith(o, StringComparison.Ordinal))
            && path is not ("address" or "wan_address" or "zone")
            && AgentKeys.Instance.Find(path)?.IsKnownTo(old.Version) is not false;
    }

    /// <summary>Keys whose new value equals the old effective one.</summary>
    [ConditionalTheory(Needs.Time)]
    [InlineData("1.8.4", false)]
    [InlineData("1.21.4", true)]
    public void is_the_same_wherever_a_plan_restarts_nothing(string release, bool server)
    {
        var version = ConsulVersion.Parse(release) ?? ConsulVersion.Oldest;
        var differing = new List<string>();
        foreach (
            var key in AgentKeys.Instance.All.Where(k =>
                k.IsKnownTo(version) && !k.IsInternal && k.Names[0] is not ("check" or "service")
            )
        )
        {
            if (
                ByValue.Contains(key.Path)
                || key.Path.Contains("[]", StringComparison.Ordinal)
                || key.Path.Contains('*', StringComparison.Ordinal)
            )
                continue;
            var (was, becomes) = key.Type switch
            {
                "string" when !key.Values.IsEmpty => (key.Values[0], key.Values[^1]),
                "int" or "uint" or "float" => ("7", "9"),
                "duration" => ("7s", "9s"),
                "bool" => ("true", "false"),
                "string" => ("one", "other"),
                "list<string>" => ("[a]", "[b]"),
                _ => ("", ""),
            };
            if (was.Length == 0)
                continue;
            var (old, next) = (With(key, was), With(key, becomes));
            if (
                TopologyDifference
                    .Compare(old, next)
                    .Agents.All(a => a.Keys.All(k => k.Class < ChangeClass.Restart && !k.KeepsValue))
                && PartOf(old.Agents[0], old) != PartOf(next.Agents[0], next)
            )
                differing.Add(key.Path);
        }

        Assert.True(differing.Count == 0, string.Join(' ', differing));

        Topology With(AgentKey key, string value) =>
            Inputs
                .Compile(
                    $"{{ consul: {{ version: {release} }}, datacenters: {{ dc1: {{ {(server ? "servers" : "clients")}: "
                        + "{ hosts: { h: { address: 10.0.0.1, agent: "
                        + key.Names.Reverse().Aggregate(value, (inner, name) => $"{{ {name}: {inner} }}")
                        + " } } } } } }"
                )
                .Topology
            ?? throw new InvalidOperationException(key.Path);
    }

    /// <summary>A reload applies a new token, and the playbook puts a new gossip key into the keyring.</summary>
    [Theory]
    [InlineData("agent: { telemetry: { circonus_api_token: { secret: k } } }", true)]
    [InlineData("agent: { encrypt: { secret: k } }", false)]
    [InlineData("agent: { acl: { enabled: true, tokens: { default: { secret: k } } } }", false)]
    [InlineData("services: { web: { port: 80, token: { secret: k } } }", false)]
    public void names_the_secrets_that_need_a_restart(string keys, bool needsRestart)
    {
        var conf = Conf($"secrets: {{ k: {{ env: CG_K }} }}\n{keys}");
        Assert.Contains("\nsecret=k\n", conf, StringComparison.Ordinal);
        Assert.Equal(needsRestart, conf.Contains("\nrestart_secret=k\n", StringComparison.Ordinal));
    }

    private static string Part(string agent) => Hash(Conf(agent == "{}" ? "" : $"agent: {{ {agent} }}"));

    private static string Conf(string keys) =>
        Inputs
            .Build(
                $"consul: {{ version: 1.21.4 }}\n{keys}\ndatacenters: {{ dc1: {{ servers: {{ hosts: {{ \"s[1:3]\": {{ "
                    + "address: \"10.0.0.[1:3]\" } } } } }\n",
                vendor: true
            )
            .Text("hosts/dc1/s1/install.conf");

    private static string PartOf(Agent agent, Topology topology) =>
        Hash(
            new HostPart(agent, topology)
                .Files.Single(f => f.Path.EndsWith("/install.conf", StringComparison.Ordinal))
                .Text
        );

    private static string Hash(string conf) =>
        conf.Split('\n').Single(l => l.StartsWith("restart_hash=", StringComparison.Ordinal));
}
