namespace ConsulGen.Tests.Linting;

/// <summary>
/// Known bugs are reported exactly for the releases and inventories that they affect: <c>known-issues.tsv</c>.
/// </summary>
public sealed class KnownIssueTests
{
    private static readonly IReadOnlyList<string[]> Rows =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.UnitTests/Linting/known-issues.tsv"))
            .Where(l => l[0] != '#')
            .Select(l => l.Split('\t')),
    ];

    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, Rows.Count)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void a_known_bug_is_reported_where_it_matters(int number)
    {
        var (text, has, hasNot, meets, near) = Rows[number] is [var a, var b, var c, var d, var e]
            ? (a, b, c, d, e)
            : throw new InvalidDataException();
        Assert.All(has.Split(' '), version => Assert.Contains(Affecting(version, meets), f => IsOf(text, f)));
        Assert.All(hasNot.Split(' '), version => Assert.DoesNotContain(Affecting(version, meets), f => IsOf(text, f)));
        if (near != "-")
            Assert.All(has.Split(' '), version => Assert.DoesNotContain(Affecting(version, near), f => IsOf(text, f)));
    }

    [Theory]
    [InlineData("agent: { enable_script_checks: true }", "server-can-lose-entries")]
    [InlineData("managed: false", "known-bad-release")]
    public void a_bug_with_a_rule_of_its_own_is_reported_once(string keys, string rule)
    {
        var findings = Compile("2.1.1", keys + ", config_entries: [{ kind: service-defaults, name: a }]").Findings;

        string[] rules = ["server-can-lose-entries", "known-bad-release"];
        Assert.Equal(rule, Assert.Single(findings, finding => rules.Contains(finding.Rule)).Rule);
    }

    [Fact]
    public void every_known_bug_has_a_row() =>
        Assert.All(KnownIssue.All, f =>
            Assert.Contains(Rows, r => f.Consequence.StartsWith(r[0], StringComparison.Ordinal))
        );

    /// <summary>A release that fixes one bug can have another.</summary>
    [Theory]
    [InlineData("1.8.14", "1.8.17")]
    [InlineData("1.10.1", "1.10.4")]
    public void the_fix_has_no_other_known_bug(string version, string fixedIn)
    {
        const string keys =
            "agent: { verify_server_hostname: true, verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: "
            + "/c/k }";
        var topology = Compile(version, keys).Topology;
        var issue = Affecting(version, keys).First(i => IsOf("Any client with a certificate", i));
        Assert.Equal(
            $"It is fixed upstream in Consul {fixedIn}. Upgrade, unless your vendor has backported the fix.",
            issue.Fix(topology.Agents[0], topology.Datacenters[0], topology)
        );
    }

    [Fact]
    public void security_holes_of_servers_do_not_hide_a_bug_that_breaks_a_client()
    {
        const string keys =
            "agent: { acl: { enabled: true }, connect: { enabled: true }, verify_server_hostname: true, "
            + "verify_outgoing: true, ca_file: /c/ca, cert_file: /c/s, key_file: /c/k }, datacenters: { dc1: { "
            + "servers: { hosts: { s: { address: 10.0.0.1 } } }, clients: { hosts: { c: { address: 10.0.1.1 } }, "
            + "agent: { checks: [{ name: a, alias_node: s }] } } } }";
        var message = Assert.Single(Of("1.8.14", keys)).Message;
        Assert.DoesNotContain("CVE-", message, StringComparison.Ordinal);
        Assert.Contains(
            $" {Affecting("1.8.14", keys).Distinct().Count()} known bugs",
            message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void only_security_holes_need_an_attacker() =>
        Assert.All(KnownIssue.All.Where(f => f.NeedsAttacker), f =>
            Assert.Contains("CVE-", f.Consequence, StringComparison.Ordinal)
        );

    /// <summary>Gateways and proxies often register themselves, so an inventory has only their entries.</summary>
    [Theory]
    [InlineData("1.17.2", "{ kind: terminating-gateway, name: out, services: [{ name: db }] }", "Terminating gateways")]
    [InlineData(
        "1.22.5",
        "{ kind: service-router, name: a, routes: [{ match: { http: { path_prefix: /b } }, destination: {} }] }",
        "Proxies remove the path prefix"
    )]
    public void a_configuration_entry_stands_for_its_proxies(string version, string entry, string text) =>
        Assert.Contains(Affecting(version, $"config_entries: [{entry}]"), f => IsOf(text, f));

    private static bool IsOf(string text, KnownIssue issue) =>
        issue.Consequence.StartsWith(text, StringComparison.Ordinal);

    private static List<KnownIssue> Affecting(string version, string keys)
    {
        var topology = Compile(version, keys).Topology;
        return
        [
            .. from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            from issue in KnownIssue.In(agent.Version)
            where issue.Affects(agent, datacenter, topology)
            select issue,
        ];
    }

    private static IEnumerable<Finding> Of(string version, string keys) =>
        Compile(version, keys).Findings.Where(f => f.Rule == "known-bad-release");

    private static Compilation Compile(string version, string keys)
    {
        const string hosts =
            "{ dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } }, clients: { hosts: { c: { address: 10.0.1.1 } } "
            + "} } }";
        var datacenters = keys.Contains("datacenters: ", StringComparison.Ordinal) ? "" : $", datacenters: {hosts}";
        return Inputs.CompileWithAge($"{{ consul: {{ version: {version} }}, {keys}{datacenters} }}");
    }
}
