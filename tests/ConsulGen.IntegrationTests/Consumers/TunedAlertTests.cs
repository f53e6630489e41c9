namespace ConsulGen.Tests.Consumers;

/// <summary>The bundle's tests for promtool follow <c>prometheus.alerts</c>.</summary>
public class TunedAlertTests
{
    [ConditionalTheory("promtool")]
    [InlineData("2.1.1", "0s")]
    [InlineData("2.1.1", "16m30s")]
    [InlineData("1.11.11", "6m")]
    public void each_tuned_alert_fires_with_its_labels(string version, string duration)
    {
        var names = Regex.Matches(TemplateSet.BuiltInText("alerts.yml"), "alert: \"(.*)\"");
        var rules = names.Select(name => $"{name.Groups[1]}: {{ for: {duration}, labels: {{ severity: page }} }}");
        var bundle = Inputs.Build(
            $$"""
            consul: { version: {{version}} }
            gossip: true
            tls: true
            acl: true
            backup: true
            lint: { ignore: { default-token-exposed: another topic } }
            prometheus:
              scrape_agents: true
              alertmanagers: []
              alerts: { labels: { team: platform, role: any }, rules: { {{string.Join(", ", rules)}} } }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """
        );
        using var directory = new ScratchDirectory();
        directory.Write("consul.rules.yml", bundle.Text("prometheus/rules/consul.rules.yml"));
        var tests = bundle.Text("prometheus/rules/consul.rules.test.yml");

        var ran = Run.Program(Programs.Path("promtool"), ["test", "rules", directory.Write("test.yml", tests)]);

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
        Assert.Contains("team: \"platform\"", tests, StringComparison.Ordinal);
    }
}
