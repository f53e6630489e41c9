namespace ConsulGen.Tests.Linting;

/// <summary>Findings don't depend on whether hosts share objects, or on the number of threads.</summary>
public class GroupLintingTests
{
    private const string Head = """
        consulgen: 1
        name: many
        consul: { version: 1.10.11 }
        agent: { data_dir: /var/lib/consul, node_meta: { host: "${node_name}" }, raft_protocol: 9 }
        services:
          web: { port: 80, kind: nonsense, checks: [{ http: "http://${address}:80/", interval: 10ms }] }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.255.0.[1:3]" } } }
            clients:
              hosts:

        """;

    private static readonly string Explicit =
        Head
        + string.Concat(
            Enumerable
                .Range(1, 250)
                .Select(i =>
                    FormattableString.Invariant(
                        $"        n{i}: {{ address: 10.1.0.{i}, agent: {{ advertise_addr: \"10.1.{i % 2}.{i}\" }} }}\n"
                    )
                )
        );

    private static readonly string Ranged = Head + "        \"n[1:250]\": { address: \"10.1.0.[1:250]\" }\n";

    [Fact]
    public void findings_are_the_same_every_time()
    {
        var first = Inputs.Compile(Explicit).Findings.Select(Inputs.Show).ToList();
        Assert.Contains(first, f => f.Contains("unknown-service-kind", StringComparison.Ordinal));
        for (var i = 0; i < 5; i++)
            Assert.Equal(first, Inputs.Compile(Explicit).Findings.Select(Inputs.Show));
    }

    [Theory]
    [InlineData("systemd: { Service: { LimitNOFILE: 100 } }", "file-limit-too-low")]
    [InlineData("dns_forward: dnsmasq", "dns-forward-unusable")]
    public void a_host_is_checked_even_if_an_earlier_one_has_the_same_agent_settings(string own, string rule)
    {
        static IEnumerable<string> Rules(string settings) =>
            Inputs
                .Compile(
                    $$"""
                    consul: { version: 1.21.4, user: root }
                    agent: { ports: { dns: -1 }, tls: { defaults: { ca_file: /root/ca.pem } } }
                    datacenters:
                      dc1:
                        servers:
                          hosts:
                            s1: { address: 10.0.0.1 }
                            s2: { address: 10.0.0.2 }
                            s3: { address: 10.0.0.3, {{settings}} }
                    """
                )
                .Findings.Select(f => f.Rule);

        Assert.DoesNotContain(rule, Rules(""));
        Assert.Contains(rule, Rules(own));
    }

    [Fact]
    public void each_host_of_a_range_is_checked_if_its_installation_has_a_placeholder()
    {
        var findings = Inputs.Findings(
            """
            consul: { version: 1.21.4, binary: "/opt/${node_name}/consul" }
            agent: { data_dir: /opt/s3 }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """
        );

        Assert.Contains(findings, f => f.Rule == "binary-writable-by-agent");
    }

    [Fact]
    public void many_hosts_report_the_same_rules_as_few_hosts()
    {
        var few = new StringBuilder(Ranged).Replace("250", "5").ToString();
        Assert.Equal(Rules(few), Rules(Ranged));
        Assert.Superset(
            new HashSet<string> { "setting-out-of-range", "unknown-service-kind" },
            Rules(Ranged).ToHashSet()
        );
    }

    private static IEnumerable<string> Rules(string yaml) =>
        Inputs.Compile(yaml).Findings.Select(f => f.Rule).Distinct().Order(StringComparer.Ordinal);
}
