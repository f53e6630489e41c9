namespace ConsulGen.Tests.Linting;

/// <summary>What Prometheus, nginx and keepalived make of a bundle, and what other inventories do to it.</summary>
public sealed class NeighborTests
{
    private const string Federated = """
        consul: { version: 2.1.1 }
        agent: { primary_datacenter: dc1 }
        services: { node: { port: 9100 } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { mon1: { address: 10.0.1.1 } } }
          dc2: { servers: { hosts: { "e[1:3]": { address: "10.1.0.[1:3]" } } } }

        """;

    private static string WithJobs(string jobs, string more = "") =>
        $"{Federated}prometheus: {{ address: 10.0.1.1, {more} jobs: {{ {jobs} }} }}";

    [Theory]
    [InlineData("", "dc1 dc2")]
    [InlineData(", datacenters: [dc2]", "dc2")]
    public void prometheus_asks_its_own_agent_for_each_datacenter(string more, string datacenters)
    {
        var yaml = WithJobs($"consul: {{ services: [node]{more} }}");
        var jobs = Inputs.Build(yaml).Text("prometheus/consul.scrape.yml");

        Assert.Empty(Inputs.Findings(yaml));
        Assert.Equal(datacenters, string.Join(' ', ListValues("datacenter")));
        Assert.Equal(["127.0.0.1:8500"], ListValues("server").Distinct());

        IEnumerable<string> ListValues(string key) =>
            Regex.Matches(jobs, $" {key}: \"?([^\"\n]+)").Select(match => match.Groups[1].Value);
    }

    [Theory]
    [InlineData("consul: { services: [node] }", "scrape_agents: true,", "invalid-scrape-job")]
    [InlineData("nomad: { services: [nomad], consul_labels: [node] }", "", "rpc-port-scraped")]
    [InlineData("nomad: { services: [nomad, nomad-client], tags: [http] }", "", "target-scraped-twice")]
    public void a_job_that_goes_wrong_is_reported(string job, string more, string rule) =>
        Assert.Contains(Inputs.Findings(WithJobs(job, more)), finding => finding.Rule == rule);

    [Theory]
    [InlineData("access_log", "/var/log/nginx/consul.log", false)]
    [InlineData("access_log", "/var/log/nginx/consul.log basic", true)]
    [InlineData("access_log", "off", true)]
    [InlineData("return", "two words", false)]
    [InlineData("return", "\"two words\"", true)]
    [InlineData("limit_conn", "addr", false)]
    [InlineData("proxy_timeout", "1m 2m", false)]
    [InlineData("ssl_protocols", "TLSv1.2 TLSv1.3", true)]
    public void nginx_takes_a_number_of_arguments(string directive, string arguments, bool isValid) =>
        Assert.Equal(isValid, NginxArguments.FindProblem(directive, arguments) is null);

    [Fact]
    public void a_path_with_a_space_stays_one_word_in_the_check_of_keepalived()
    {
        var bundle = Inputs.Build(
            """
            consul: { version: 2.1.1, binary: /opt/my consul/consul }
            agent: { addresses: { dns: "${address}" } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                load_balancers:
                  { vip: 10.0.2.100, listeners: { servers: [dns] }, hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } } }
            """
        );
        var text = bundle.Text("hosts/dc1/lb1/rootfs/etc/keepalived/consul/keepalived.conf");
        Assert.Contains("script \"'/opt/my consul/consul-vip' check", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("provider=aws tag_key=role tag_value=consul", "", true)]
    [InlineData("consul.example.org", "", true)]
    [InlineData("provider=aws tag_key=role tag_value=${name}", "", false)]
    [InlineData("consul.example.org", "gossip: true", false)]
    [InlineData("consul.example.org", "gossip: { key: { secret: k } }\nsecrets: { k: { env: KEY } }", true)]
    public void two_inventories_that_join_each_other_are_reported(string join, string gossip, bool isReported)
    {
        Compilation Compile(string name, int network) =>
            Inputs.Compile(
                $"agent: {{ retry_join: ['{join}'] }}\n{gossip}\n"
                    + $"datacenters:\n  dc1:\n    servers:\n      hosts:\n        s1: {{ address: 10.{network}.0.1 }}",
                name
            );

        var findings = Compile("prod", 1).CompareWith([Compile("staging", 2)]).Findings;

        Assert.Equal(isReported, findings.Any(finding => finding.Rule == "inventories-overlap"));
    }

    [Theory]
    [InlineData("2.1.1", true)]
    [InlineData("1.22.7", false)]
    public void an_unknown_key_says_whether_the_source_was_compared(string version, bool hasDoubt)
    {
        var yaml = Federated
            .Replace("2.1.1", version, StringComparison.Ordinal)
            .Replace("agent: {", "agent: { wibble_wobble: 1,", StringComparison.Ordinal);
        var finding = Inputs.Findings(yaml).Single(finding => finding.Rule == "unknown-agent-key");
        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Equal(hasDoubt, finding.Message.Contains("hasn't compared", StringComparison.Ordinal));
    }
}
