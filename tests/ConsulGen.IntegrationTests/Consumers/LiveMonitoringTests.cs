namespace ConsulGen.Tests.Consumers;

/// <summary>A bundle's monitoring shows what is wrong with a cluster, and nothing else.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveMonitoringTests
{
    [ConditionalTheory(Needs.Lab, "prometheus")]
    [ConsulSince("1.7.3")]
    public void alerts_are_silent_and_their_commands_find_the_failed_server(string version)
    {
        var output = Lab.Run(
            "watched",
            $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, performance: { raft_multiplier: 1 } }
            backup: { every: 1h }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
            """,
            TestScript.Read("monitoring/failed-server.sh")
        );

        var cut = Regex.Match(output, "\ncut off: (s[123])\n").Groups[1].Value;
        Assert.Contains($"\nfailed server: {cut}\n", output, StringComparison.Ordinal);
    }

    /// <summary>With the files and secrets that the bundle has for Prometheus.</summary>
    [ConditionalTheory(Needs.Lab, "prometheus")]
    [ConsulSince("1.10.11")]
    public void prometheus_reaches_agents_after_tls_is_turned_on(string version)
    {
        var output = Lab.Run(
            "tls",
            $$"""
            name: tls
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, client_addr: "127.0.0.1 ${address}", performance: { raft_multiplier: 1 } }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { c1: { address: 10.0.1.1 } } }
            prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
            """,
            TestScript.Read("monitoring/turn-on-tls.sh")
        );

        Assert.Contains("\ntargets: 2\nmembers: 2\n", output, StringComparison.Ordinal);
    }
}
