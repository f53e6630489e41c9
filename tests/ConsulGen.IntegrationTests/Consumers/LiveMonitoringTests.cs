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
            Lab.Inventory("watched", version),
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
            Lab.Inventory("watched-tls", version),
            TestScript.Read("monitoring/turn-on-tls.sh")
        );

        Assert.Contains("\ntargets: 2\nmembers: 2\n", output, StringComparison.Ordinal);
    }
}
