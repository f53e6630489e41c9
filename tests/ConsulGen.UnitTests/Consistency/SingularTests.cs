namespace ConsulGen.Tests.Consistency;

/// <summary>Texts use the singular if there is only one of something.</summary>
public partial class SingularTests
{
    private const string Server = "s1: { address: 10.0.0.1, zone: a, node_id: 00000000-0000-0000-0000-000000000001 }";
    private const string Replica =
        "r1: { address: 10.0.0.2, zone: b, node_id: 00000000-0000-0000-0000-000000000002, agent: { read_replica: true "
        + "} }";
    private const string Client =
        "clients: { services: { web: { port: 80 } }, hosts: { c1: { address: 10.0.0.3, zone: a } } }";
    private const string Balancer =
        "load_balancers: { listeners: { clients: [http] }, hosts: { lb1: { address: 10.0.0.4 } } }";

    private static readonly string[] Inventories =
    [
        Of($"servers: {{ hosts: {{ {Server} }} }}"),
        Of($"servers: {{ hosts: {{ {Server}, {Replica} }} }}"),
        Of($"servers: {{ hosts: {{ {Server} }} }}, {Client}, {Balancer}"),
        Of($"servers: {{ hosts: {{ {Server}, {Replica} }} }}, {Client}")
            + """
                acl: { enabled: true }
                tls: { https: true }
                prometheus: { scrape_agents: true, token_file: /etc/consul.token, alerts: true, alertmanagers: [] }
                """,
        Of("clients: { hosts: { c1: { address: 10.0.0.3, agent: { retry_join: [10.0.9.1] } } } }"),
    ];

    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, Inventories.Length)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void bundles_and_findings_count_in_the_singular(int number)
    {
        var compilation = Inputs.CompileFiles([new SourceText("inventory.yml", Inventories[number])], "one");
        Assert.False(compilation.HasErrors, string.Join('\n', compilation.Findings.Select(Inputs.Show)));
        foreach (
            var file in BundleBuilder
                .ListClusterFiles(compilation.Topology)
                .Where(f => f.Path.EndsWith(".md", StringComparison.Ordinal))
        )
            Assert.DoesNotMatch(Slip(), file.Text);
        Assert.All(compilation.Findings, f => Assert.DoesNotMatch(Slip(), f.Message + "\n" + f.Help));
    }

    [Fact]
    public void plans_count_in_the_singular()
    {
        using var directory = new ScratchDirectory();
        var files = Inventories.Select((text, i) => directory.Write($"{i}.yml", text)).ToList();
        foreach (var old in files)
            foreach (var next in files)
                Assert.DoesNotMatch(Slip(), Tool.Run("plan", old, next).Out);
    }

    private static string Of(string datacenter) =>
        $$"""
            consulgen: 1
            consul: { version: 1.18.2+ent }
            agent: { license_path: /etc/consul.hclic, client_addr: "127.0.0.1 ${address}" }
            datacenters: { dc1: { {{datacenter}} } }

            """;

    [GeneratedRegex(
        @"(?<![\w.:/-])1 (agents|clients|hosts|instances|machines|members|more (clients|servers)"
            + @"|servers|voters|zones|are|have|vote|were)\b"
            + @"|\b(all|any|the|these|those) 1\b"
    )]
    private static partial Regex Slip();
}
