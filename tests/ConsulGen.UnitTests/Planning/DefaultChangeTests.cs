namespace ConsulGen.Tests.Planning;

/// <summary>
/// An upgrade reports exactly the changed defaults that affect the inventory: <c>changed-defaults.tsv</c>.
/// </summary>
public sealed class DefaultChangeTests
{
    private static readonly IReadOnlyList<string[]> Rows =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/changed-defaults.tsv"))
            .Where(l => l[0] != '#')
            .Select(l => l.Split('\t')),
    ];

    public static TheoryData<string> Keys => [.. Rows.Select(r => r[0])];

    [Theory]
    [MemberData(nameof(Keys))]
    public void an_upgrade_reports_what_it_changes(string key)
    {
        var row = Rows.Single(r => r[0] == key);
        Assert.All(row[1].Split(' '), upgrade => Assert.Contains(Of(upgrade, row[3]), d => IsOf(key, d)));
        Assert.All(row[2].Split(' '), upgrade => Assert.DoesNotContain(Of(upgrade, row[3]), d => IsOf(key, d)));
        Assert.All(row[1].Split(' '), upgrade => Assert.DoesNotContain(Of(upgrade, row[4]), d => IsOf(key, d)));
        Assert.All(row[1].Split(' '), upgrade => Assert.DoesNotContain(Of(upgrade, row[3], row[4]), d => IsOf(key, d)));
    }

    [Theory]
    [InlineData(
        "telemetry.disable_compat_1.9",
        "1.11.11>1.12.9",
        "telemetry: { disable_compat_1.9: true, enable_host_metrics: true }",
        "telemetry: { enable_host_metrics: true }"
    )]
    [InlineData(
        "connect.enabled",
        "1.13.9>1.14.11",
        "auto_encrypt: { allow_tls: true }",
        "auto_encrypt: { allow_tls: true }"
    )]
    public void unchanged_defaults_are_not_reported(string key, string upgrade, string old, string next) =>
        Assert.DoesNotContain(Of(upgrade, $"agent: {{ {old} }}", $"agent: {{ {next} }}"), d => IsOf(key, d));

    [Theory]
    [InlineData("limits.rpc_max_conns_per_client", "1.6.2>1.6.3", "s")]
    [InlineData("limits.http_max_conns_per_client", "1.6.2>1.6.3", "c s")]
    [InlineData("use_streaming_backend", "1.9.17>1.10.12", "c s")]
    [InlineData("connect.enabled", "1.13.9>1.14.11", "s")]
    [InlineData("peering.enabled", "1.13.9>1.14.11", "s")]
    [InlineData("ports.grpc_tls", "1.13.9>1.14.11", "s")]
    [InlineData("raft_logstore.backend", "1.19.2>1.20.5", "s")]
    public void only_agents_that_notice_are_named(string key, string upgrade, string hosts) =>
        Assert.Equal(hosts.Split(' '), Assert.Single(Of(upgrade, "agent: {}"), d => IsOf(key, d)).Hosts);

    [Fact]
    public void every_default_has_a_row() =>
        Assert.Equal(DefaultChanges.All.Select(d => d.Key), Rows.Select(r => r[0]));

    [Fact]
    public void the_table_of_keys_has_the_newest() => Assert.All(DefaultChanges.All, change =>
        {
            if (AgentKeys.Instance.Find(change.Key)?.Default is { } standard)
                Assert.Equal(change.Later.Last().Value, standard);
        });

    /// <summary>Writing down the old default needs nothing.</summary>
    [Theory]
    [InlineData("1.13.9", "connect: { enabled: false }", "connect.enabled", ChangeClass.NoEffect)]
    [InlineData("1.14.11", "connect: { enabled: false }", "connect.enabled", ChangeClass.Restart)]
    [InlineData("1.14.11", "connect: { enabled: true }", "connect.enabled", ChangeClass.NoEffect)]
    [InlineData(
        "1.14.11",
        "performance: { leave_drain_time: 5000ms }",
        "performance.leave_drain_time",
        ChangeClass.NoEffect
    )]
    [InlineData(
        "1.14.11",
        "performance: { leave_drain_time: 6s }",
        "performance.leave_drain_time",
        ChangeClass.Restart
    )]
    [InlineData("1.14.11", "acl: { default_policy: allow }", "acl.default_policy", ChangeClass.NoEffect)]
    public void a_default_that_is_written_down_changes_nothing(
        string version,
        string written,
        string path,
        ChangeClass expected
    )
    {
        var (silent, said) = (Inventory(version, "agent: {}"), Inventory(version, $"agent: {{ {written} }}"));
        Assert.Equal(expected, Class(silent, said));
        Assert.Equal(expected, Class(said, silent));

        ChangeClass Class(string old, string next) =>
            Assert
                .Single(RiskPage.Plan(old, next).Change.Agents.First(a => a.Agent.IsServer).Keys, k => k.Path == path)
                .Class;
    }

    private static bool IsOf(string key, Risk risk) =>
        risk.Rule == "default-changed" && risk.Message.StartsWith($"The default of `{key}` ", StringComparison.Ordinal);

    /// <param name="later">Keys of the new inventory, if they differ.</param>
    private static ImmutableArray<Risk> Of(string upgrade, string keys, string? later = null) =>
        upgrade.Split('>') is [var old, var next]
            ? RiskPage.Plan(Inventory(old, keys), Inventory(next, later ?? keys)).Risks
            : throw new InvalidDataException(upgrade);

    private static string Inventory(string version, string keys) =>
        $"{{ consul: {{ version: {version} }}, {keys}, datacenters: {{ dc1: {{ servers: {{ hosts: {{ s: {{ address: "
        + "10.0.0.1 } } }, "
        + "clients: { hosts: { c: { address: 10.0.1.1 } } } } } }";
}
