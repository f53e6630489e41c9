namespace ConsulGen.Tests.Linting;

/// <summary>Slips in jobs, units and keys, beside the spellings that work.</summary>
public sealed class SlipTests
{
    private const string Hosts = """
        services: { web: { port: 80, tags: [metrics] } }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """;

    [Theory]
    [InlineData("target_label: node, replacement: __meta_consul_node", 1)]
    [InlineData("target_label: node, replacement: '__address__:9100'", 1)]
    [InlineData("target_label: node, replacement: '$__meta_consul_node'", 1)]
    [InlineData("action: labelmap, regex: 'x_(.*)', replacement: __meta_x_$1", 0)]
    public void a_replacement_can_not_read_a_label(string rule, int count) =>
        Assert.Equal(count, Count(Job($"services: [web], relabel_configs: [{{ {rule} }}]"), "unknown-regex-group"));

    [Theory]
    [InlineData("metrcs", 1)]
    [InlineData("metrics", 0)]
    [InlineData("exporter", 0)]
    public void a_job_without_services_can_misspell_a_tag(string tag, int count) =>
        Assert.Equal(count, Count(Job($"tags: [{tag}]"), "misspelled-scrape-service"));

    [Theory]
    [InlineData("/bin/kill -HUP $PID", 1)]
    [InlineData("/bin/kill -HUP $MAIN_PID", 1)]
    [InlineData("/bin/kill -s HUP $MAINPID", 0)]
    [InlineData("/usr/bin/consul relod", 1)]
    [InlineData("/usr/bin/consul reload", 0)]
    public void a_reload_command_must_be_able_to_work(string command, int count) =>
        Assert.Equal(count, Count($"systemd: {{ Service: {{ ExecReload: '{command}' }} }}", "unit-command-fails"));

    [Theory]
    [InlineData("ui: { enabled: true }", "`ui: true`")]
    [InlineData("agent: { services: [{ name: a, interval: 5s }] }", "the service's `check`")]
    public void a_wrong_guess_leads_to_the_right_key(string keys, string help) =>
        Assert.Contains(Lint(keys), finding => finding.Help?.Contains(help, StringComparison.Ordinal) is true);

    private static string Job(string keys) => $"prometheus: {{ jobs: {{ j: {{ {keys} }} }} }}";

    private static int Count(string keys, string rule) => Lint(keys).Count(finding => finding.Rule == rule);

    private static ImmutableArray<Finding> Lint(string keys) => Inputs.Compile($"{keys}\n{Hosts}").Findings;
}
