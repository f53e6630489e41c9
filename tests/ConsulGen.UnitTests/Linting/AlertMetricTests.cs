namespace ConsulGen.Tests.Linting;

public sealed class AlertMetricTests
{
    [Fact]
    public void one_finding_names_each_metric_of_the_alerts_and_its_fix_works()
    {
        var filtered = Compile("");
        var help = Assert.Single(filtered.Findings, f => f.Rule == "alert-without-metric").Help!;
        var rules = help.Split('`')[1];
        var alerts = Inputs.Built(filtered).Text("prometheus/rules/consul.rules.yml");
        var read = Regex.Matches(alerts, @"(consul_\w+?)(_sum|_count)?\{").Select(match => match.Groups[1].Value);

        var named = rules.Split(", ").Select(rule => Regex.Replace(rule[1..], "[.-]", "_"));
        Assert.Equal(read.ToHashSet(), named.ToHashSet());
        Assert.DoesNotContain(Compile(rules).Findings, f => f.Rule == "alert-without-metric");
    }

    private static Compilation Compile(string rules) =>
        Inputs.Compile(
            $$"""
            consul: { version: 1.22.7 }
            federation: peering
            tls: { https: true }
            agent: { client_addr: 0.0.0.0, telemetry: { filter_default: false, prefix_filter: [{{rules}}] } }
            prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
            datacenters:
              dc1: { servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]" } } } }
              dc2: { servers: { hosts: { "b[1:3]": { address: "10.2.0.[1:3]" } } } }
            """
        );
}
