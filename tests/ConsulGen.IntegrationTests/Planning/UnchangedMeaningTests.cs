namespace ConsulGen.Tests.Planning;

/// <summary>Writing the same setting in another way is no risk, and needs no restart.</summary>
public sealed class UnchangedMeaningTests
{
    private static readonly string[] Definitions = ["check", "service"];

    private static readonly string[] Positions = ["true", "false"];

    public static TheoryData<string> Releases => ["1.21.4", "1.18.2", "1.13.9", "1.10.11", "1.6.5", "1.1.0"];

    [Theory]
    [SampleData(nameof(Releases))]
    public void a_default_that_is_written_down_changes_nothing(string release)
    {
        var version = ConsulVersion.Parse(release) ?? ConsulVersion.Oldest;
        var silent = Inventory(release, "{}", "{}");
        var derived = Inputs.Compile(silent).Topology.Agents.First(a => a.IsServer).Config
            ?? throw new InvalidOperationException(silent);
        var defaults = new List<(AgentKey Key, string Value)>();
        foreach (
            var key in AgentKeys.Instance.All.Where(k =>
                k.IsKnownTo(version) && !k.IsInternal && !Definitions.Contains(k.Path.Split('.')[0])
            )
        )
        {
            // Consul refuses these.
            if (key.Path == "tls.defaults.verify_server_hostname" && !version.Has(Feature.ServerHostnameAsDefault))
                continue;
            if (key.Path.Contains('[', StringComparison.Ordinal))
                continue;
            var standard = DefaultChanges.All.FirstOrDefault(c => c.Key == key.Path)?.In(version) ?? key.Default;
            // These have descriptions instead of values.
            if (
                standard is null
                || standard.Contains(' ', StringComparison.Ordinal)
                || derived.At(key.Names.AsSpan()) is not null
            )
                continue;
            defaults.Add((key, standard));
        }

        Assert.Empty(
            defaults.GroupBy(d => d.Key.Type == "object").SelectMany(g => g.Chunk(g.Key ? 1 : 40)).SelectMany(Culprits)
        );

        // Tries many keys at once, and finds the wrong one only after a failure.
        IEnumerable<string> Culprits((AgentKey Key, string Value)[] some) =>
            !Noticed(some).Any() ? []
            : some.Length == 1 ? Noticed(some).Select(n => $"{some[0].Key.Path}: {some[0].Value}: {n}")
            : Culprits(some[..(some.Length / 2)]).Concat(Culprits(some[(some.Length / 2)..]));

        IEnumerable<string> Noticed((AgentKey Key, string Value)[] some) =>
            NoticedEitherWay(silent, Inventory(release, Written(some, server: true), Written(some, server: false)));
    }

    /// <summary>The key has no effect because of the agent's role, another key, or an empty value.</summary>
    [Theory]
    [InlineData(
        "1.18.2",
        "leave_on_terminate: false, skip_leave_on_interrupt: true",
        "leave_on_terminate: true, skip_leave_on_interrupt: false"
    )]
    [InlineData("1.9.17", "rpc: { enable_streaming: false }", "rpc: { enable_streaming: false }")]
    [InlineData("1.10.11", "rpc: { enable_streaming: true }", "rpc: { enable_streaming: false }")]
    [InlineData(
        "1.18.2",
        "addresses: { http: 127.0.0.1, dns: 127.0.0.1 }",
        "addresses: { https: 127.0.0.1, grpc: 127.0.0.1 }"
    )]
    [InlineData("1.18.2", "serf_lan: \"${address}\", serf_wan: \"${address}\"", "serf_lan: \"${address}\"")]
    [InlineData("1.18.2", "enable_local_script_checks: false", "enable_local_script_checks: false")]
    [InlineData("1.18.2", "default_intention_policy: allow", "default_intention_policy: allow")]
    [InlineData("1.18.2", "telemetry: { enable_host_metrics: false }", "telemetry: {}")]
    [InlineData(
        "1.18.2",
        "tls: { internal_rpc: { verify_incoming: false }, grpc: {} }",
        "tls: { https: { verify_outgoing: false } }"
    )]
    [InlineData("1.8.4", "verify_incoming_rpc: false", "verify_incoming_https: false")]
    [InlineData(
        "1.18.2",
        "ui_config: {}, segments: [], watches: [], node_meta: {}",
        "auto_config: {}, limits: { request_limits: {} }"
    )]
    [InlineData("1.22.5", "http_config: { read_timeout: 15m }", "http_config: { write_timeout: 15m }")]
    public void setting_the_effective_value_changes_nothing(string release, string servers, string clients)
    {
        var (silent, said) = (
            Inventory(release, "{}", "{}"),
            Inventory(release, $"{{ {servers} }}", $"{{ {clients} }}")
        );
        Assert.Equal([], NoticedEitherWay(silent, said));
    }

    /// <summary>One of the two values of a boolean is its default, so setting it changes nothing.</summary>
    [Theory]
    [InlineData("1.8.4")]
    [InlineData("1.18.2")]
    public void every_boolean_key_has_a_known_default(string release)
    {
        var version = ConsulVersion.Parse(release) ?? ConsulVersion.Oldest;
        var unknown = AgentKeys
            .Instance.All.Where(k =>
                k is { Type: "bool", Default: null, IsInternal: false, IsEnterprise: false } && k.IsKnownTo(version)
            )
            .Where(k => !Definitions.Contains(k.Names[0]))
            .Where(k =>
                Positions.All(said =>
                    // Consul refuses some keys with any value.
                    RiskPage.Plan(Inventory(release, "{}", "{}"), Inventory(release, Written(k, said), "{}"))
                        is { Errors.Length: 0 } plan
                    && plan.Change.Agents.Any(a => a.Keys.Any(k => k.Class > ChangeClass.NoEffect))
                )
            );
        Assert.Equal([], unknown.Select(k => k.Path));
    }

    [Theory]
    [InlineData("1.18.2", "", "leave_on_terminate: true")]
    [InlineData("1.18.2", "client_addr: 0.0.0.0", "client_addr: 0.0.0.0, addresses: { http: 127.0.0.1 }")]
    [InlineData(
        "1.18.2",
        "enable_script_checks: true",
        "enable_script_checks: true, enable_local_script_checks: false"
    )]
    [InlineData("1.8.4", "acl_datacenter: dc1", "acl_datacenter: dc1, acl: { enabled: false }")]
    public void setting_another_value_than_the_default_is_a_change(string release, string old, string next) =>
        Assert.NotEmpty(
            Noticed(RiskPage.Plan(Inventory(release, $"{{ {old} }}", "{}"), Inventory(release, $"{{ {next} }}", "{}")))
        );

    [Theory]
    [InlineData("1.21.4", "domain: consul", "domain: consul.")]
    [InlineData("1.21.4", "domain: Example.com", "domain: example.com.")]
    [InlineData("1.21.4", "alt_domain: a.b", "alt_domain: A.B.")]
    [InlineData("1.21.4", "data_dir: /var/lib/consul", "data_dir: /var/lib/consul/")]
    [InlineData(
        "1.21.4",
        "data_dir: /var/lib/consul, disable_keyring_file: false",
        "data_dir: /var/lib/consul/, disable_keyring_file: false"
    )]
    [InlineData("1.21.4", "datacenter: dc1", "datacenter: DC1")]
    [InlineData("1.21.4", "primary_datacenter: dc1", "primary_datacenter: DC1")]
    [InlineData("1.6.5", "acl_datacenter: dc1", "acl_datacenter: DC1")]
    [InlineData("1.21.4", "reconnect_timeout: 24h", "reconnect_timeout: 1440m")]
    [InlineData("1.21.4", "session_ttl_min: 60s", "session_ttl_min: 1m")]
    [InlineData("1.21.4", "retry_join: [10.0.0.1, 10.0.0.2]", "retry_join: [10.0.0.2, 10.0.0.1]")]
    [InlineData(
        "1.21.4",
        "leave_on_terminate: false",
        "leave_on_terminate: false, node_id: \"\", encrypt: \"\", autopilot: { redundancy_zone_tag: \"\" }"
    )]
    [InlineData("1.21.4", "config_entries: { bootstrap: [] }", "recursors: []")]
    [InlineData("1.21.4", "ports: { https: 0 }", "ports: { https: -1 }")]
    [InlineData("1.21.4", "ports: { grpc: 8502 }", "ports: { grpc: 8502, http: 8500, dns: 8600 }")]
    [InlineData("1.21.4", "bind_addr: \"${address}\"", "advertise_addr: \"${address}\"")]
    [InlineData("1.21.4", "log_level: WARN, log_json: true", "log_level: warn, log_json: true")]
    [InlineData("1.21.4", "limits: { rpc_rate: 100 }", "limits: { rpc_rate: 100.0 }")]
    [InlineData(
        "1.21.4",
        "serf_lan_allowed_cidrs: [10.0.0.0/8, 10.1.0.0/16]",
        "serf_lan_allowed_cidrs: [10.1.0.0/16, 10.0.0.0/8]"
    )]
    public void an_equivalent_value_changes_nothing(string release, string old, string next) =>
        Assert.Equal(
            [],
            NoticedEitherWay(Inventory(release, $"{{ {old} }}", "{}"), Inventory(release, $"{{ {next} }}", "{}"))
        );

    /// <summary>Only a plan can compare the effects. install.sh restarts the agent.</summary>
    [Theory]
    [InlineData(
        "1.21.4",
        "acl: { enabled: true, default_policy: deny }",
        "acl: { enabled: true, default_policy: deny }, acl_default_policy: allow"
    )]
    [InlineData("1.21.4", "raft_logstore: { backend: boltdb }", "raft_logstore: {}")]
    [InlineData("1.18.2", "raft_logstore: { backend: boltdb }", "raft_logstore: {}")]
    [InlineData(
        "1.13.9",
        "auto_encrypt: { allow_tls: true }",
        "auto_encrypt: { allow_tls: true }, connect: { enabled: true }"
    )]
    public void an_equivalent_key_changes_nothing(string release, string old, string next) =>
        Assert.Equal(
            [],
            Noticed(RiskPage.Plan(Inventory(release, $"{{ {old} }}", "{}"), Inventory(release, $"{{ {next} }}", "{}")))
        );

    /// <summary>The unit already has the directive, or there is no unit.</summary>
    [Theory]
    [InlineData("systemd: {}", "systemd: { Service: {} }")]
    [InlineData("systemd: {}", "supervisor: { startsecs: 5 }")]
    [InlineData(
        "consul: { service_manager: supervisor }",
        "consul: { service_manager: supervisor }, systemd: { Service: { Nice: 5 } }"
    )]
    [InlineData(
        "consul: { service_manager: supervisor }",
        "consul: { service_manager: supervisor }, supervisor: { startsecs: 10 }"
    )]
    public void an_override_that_changes_no_unit_changes_nothing(string old, string next)
    {
        const string Hosts =
            "datacenters: { dc1: { consul: { version: 1.21.4 }, "
            + "servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }";
        Assert.Equal([], Noticed(RiskPage.Plan($"{{ {old}, {Hosts} }}", $"{{ {next}, {Hosts} }}")));
    }

    [Theory]
    [InlineData("raft-store-changed", "1.18.2", "raft_logstore: { backend: wal }", "raft_logstore: {}", true)]
    [InlineData(
        "server-address-changed",
        "1.21.4",
        "leave_on_terminate: false",
        "advertise_addr_ipv4: 192.0.2.1",
        false
    )]
    [InlineData("server-address-changed", "1.21.4", "leave_on_terminate: false", "advertise_addr: 192.0.2.1", true)]
    public void risks_depend_on_effective_settings(string risk, string release, string old, string next, bool isOne) =>
        Assert.Equal(
            isOne,
            RiskPage
                .Plan(Inventory(release, $"{{ {old} }}", "{}"), Inventory(release, $"{{ {next} }}", "{}"))
                .Risks.Any(d => d.Rule == risk)
        );

    [Theory]
    [InlineData("{}")]
    [InlineData("{ advertise_addr: \"2001:db8::a9${index}\" }")]
    public void an_address_in_capitals_is_the_same(string servers)
    {
        var old = Inventory("1.21.4", servers, "{}")
            .Replace("10.0.0.", "2001:db8::a", StringComparison.Ordinal)
            .Replace("10.0.1.", "2001:db8::b", StringComparison.Ordinal);
        var plan = RiskPage.Plan(old, old.Replace("2001:db8::a", "2001:DB8:0::A", StringComparison.Ordinal));
        Assert.True(!Noticed(plan).Any(), string.Join("\n", Noticed(plan)));
    }

    /// <summary>Including the other effects of the older name.</summary>
    [Theory]
    [InlineData("1.8.4")]
    [InlineData("1.12.9")]
    [InlineData("1.18.2")]
    public void a_newer_name_changes_nothing(string release)
    {
        var version = ConsulVersion.Parse(release) ?? ConsulVersion.Oldest;
        var noticed = new List<string>();
        foreach (
            var key in AgentKeys.Instance.All.Where(k => k.IsKnownTo(version) && !Definitions.Contains(k.Names[0]))
        )
        {
            if (
                key.ReplacementFor(version) is not { } newer
                || AgentKeys.Instance.Find(newer.Key) is not { } named
                || !named.IsKnownTo(version)
            )
                continue;
            var value = key.IsSecret
                ? "{ secret: k }"
                : key.Type switch
                {
                    "bool" => "true",
                    "object" => "{}",
                    "string" => "word",
                    _ => "9s",
                };
            var companions = newer
                .Companions.Select(c => Written(AgentKeys.Instance.Find(c.Key)!, c.Value))
                .SingleOrDefault()
                ?? "{}";
            var plan = RiskPage.Plan(
                Inventory(release, "{}", "{}", Written(key, value)),
                Inventory(release, companions, companions, Written(named, value))
            );
            // Some keys need others, which this test ignores.
            plan = plan with { Errors = [] };
            noticed.AddRange(
                (newer.Companions.IsEmpty ? NoticedOrRestarted(plan) : Noticed(plan)).Select(n =>
                    $"{key.Path}: {value}: {n}"
                )
            );
        }

        Assert.True(noticed.Count == 0, string.Join("\n", noticed));
    }

    private static string Written(IEnumerable<(AgentKey Key, string Value)> keys, bool server) =>
        Written(
            keys.Where(k =>
                    (server || k.Key.Path != "ports.grpc_tls")
                    && (!k.Key.IsRefusedElsewhere || k.Key.AppliesToRole(server))
                )
                .Select(k => ((string[])[.. k.Key.Names], k.Value))
        );

    private static string Written(IEnumerable<(string[] Names, string Value)> keys) =>
        "{ "
        + string.Join(
            ", ",
            keys.GroupBy(k => k.Names[0])
                .Select(g =>
                    $"{g.Key}: "
                    + (g.First().Names.Length == 1 ? g.First().Value : Written(g.Select(k => (k.Names[1..], k.Value))))
                )
        )
        + " }";

    private static string Written(AgentKey key, string value) =>
        key.Names.Reverse().Aggregate(value, (inner, name) => $"{{ {name}: {inner} }}");

    private static IEnumerable<string> Noticed(ChangePlan plan) =>
        [
            .. plan.Errors.Select(Inputs.Show),
            .. plan.Risks.Select(d => $"{d.Severity} {d.Rule}: {d.Message}"),
            .. plan
                .Change.Agents.SelectMany(a =>
                    a.Keys.Where(k => k.Class > ChangeClass.NoEffect)
                        .Select(k => $"{a.Name}: {k.Class} {k.Path}: {k.Note}")
                )
                .Take(2),
        ];

    private static IEnumerable<string> NoticedEitherWay(string one, string other) =>
        NoticedOrRestarted(RiskPage.Plan(one, other)).Concat(NoticedOrRestarted(RiskPage.Plan(other, one)));

    /// <summary>
    /// Changes that install.sh answers with a restart, because it compares the settings that need one.
    /// </summary>
    private static IEnumerable<string> NoticedOrRestarted(ChangePlan plan) =>
        Noticed(plan)
            .Concat(
                plan.Change.Agents.Where(a =>
                        !ValueComparison.AreEqual(
                            RestartSettings.Select(a.Old!, a.Old!.Config),
                            RestartSettings.Select(a.New!, a.New!.Config)
                        )
                    )
                    .Select(a => $"{a.Name}: install.sh restarts it")
                    .Take(1)
            );

    private static string Inventory(string version, string servers, string clients, string all = "{}") =>
        $"{{ consul: {{ version: {version} }}, agent: {all}, secrets: {{ k: {{ env: CG_K }} }}, datacenters: {{ dc1: "
        + $"{{ servers: {{ agent: {servers}, hosts: {{ \"s[1:3]\": {{ address: \"10.0.0.[1:3]\" }} }} }}, clients: {{ "
        + $"agent: {clients}, hosts: {{ \"c[1:2]\": {{ address: \"10.0.1.[1:2]\" }} }} }} }} }} }}";
}
