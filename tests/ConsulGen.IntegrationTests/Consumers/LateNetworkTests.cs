namespace ConsulGen.Tests.Consumers;

/// <summary>Machines whose network is late at boot, as after a power failure.</summary>
[Collection(nameof(OneAtATime))]
public class LateNetworkTests
{
    [ConditionalTheory(Needs.Namespaces, "nsenter", "chroot", "mount", "curl", "ip")]
    [ConsulSince("1.6.5")]
    public void servers_that_start_without_a_network_are_one_cluster_once_it_is_there(string version)
    {
        using var cluster = new LiveCluster(version);
        var bundle = cluster.Build([new SourceText("late.yml", Lab.Inventory("late-network", version))]);
        foreach (var host in cluster.Agents.Keys)
        {
            cluster.Install(bundle, host);
            Link(cluster, host, "down");
            cluster.Start(host);
        }

        // Longer than an agent needs to join itself.
        Thread.Sleep(TimeSpan.FromSeconds(25));
        foreach (var host in cluster.Agents.Keys)
        {
            Link(cluster, host, "up");
            // A disabled link loses its routes.
            cluster.Try(host, "ip", "route", "add", "default", "dev", "eth0");
        }

        // Agents try again every 30 seconds.
        cluster.Until(() => "three members", () => cluster.Agents.Keys.All(h => cluster.Alive(h) == 3));
        cluster.AwaitVoters();
    }

    private static void Link(LiveCluster cluster, string host, string state)
    {
        var (code, said) = cluster.Try(host, "ip", "link", "set", "eth0", state);
        Assert.True(code == 0, said);
    }
}
