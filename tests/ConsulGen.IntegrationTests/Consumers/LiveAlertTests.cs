using System.Diagnostics;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Prometheus evaluates a bundle's alerts while servers stop. Each release takes six minutes, because alerts have a
/// delay.
/// </summary>
[Collection(nameof(OneAtATime))]
public class LiveAlertTests
{
    private const string NoLeader = "ConsulNoLeader";

    /// <summary>Longer than the alerts' delay, and than Prometheus keeps the last values of a stopped server.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(7);

    [ConditionalTheory(Needs.Namespaces, "nsenter", "chroot", "mount", "curl", "prometheus", "timeout")]
    [ConsulSince("1.6.5")]
    public void a_lost_quorum_fires_an_alert_but_a_dead_leader_does_not(string version)
    {
        using var cluster = new LiveCluster(version);
        var bundle = cluster.Build([new SourceText("alerts.yml", Lab.Inventory("lost-quorum", version))]);
        cluster.Boot(bundle);
        var arguments =
            $"--config.file={bundle}/prometheus/prometheus.yml --storage.tsdb.path={cluster["monitor"]} "
            + "--web.listen-address=127.0.0.1:9090";
        cluster.Try("s1", "sh", "-c", $"timeout 900 prometheus {arguments} >/dev/null 2>&1 &");

        Kill(cluster);
        cluster.Until(() => "another leader", () => cluster.Leader() is not null);
        Watch(cluster, TimeSpan.FromMinutes(2), firing => Assert.DoesNotContain(NoLeader, firing));

        Kill(cluster);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        Watch(cluster, Long, seen.UnionWith, () => seen.Contains(NoLeader));

        Assert.Contains(NoLeader, seen);
    }

    private static void Kill(LiveCluster cluster)
    {
        string? leader = null;
        cluster.Until(() => "a leader", () => (leader = cluster.Leader()) is not null);
        cluster.Stop(leader!, "KILL");
    }

    private static void Watch(
        LiveCluster cluster,
        TimeSpan time,
        Action<IEnumerable<string>> look,
        Func<bool>? isEnough = null
    )
    {
        for (
            var watch = Stopwatch.StartNew();
            watch.Elapsed < time && isEnough?.Invoke() is not true;
            Thread.Sleep(TimeSpan.FromSeconds(3))
        )
        {
            var (code, said) = cluster.Try("s1", "curl", "-s", "-f", "http://127.0.0.1:9090/api/v1/alerts");
            if (code == 0)
                look(
                    JsonNode.Parse(said)!["data"]!["alerts"]!
                        .AsArray()
                        .Where(a => (string?)a!["state"] == "firing")
                        .Select(a => (string)a!["labels"]!["alertname"]!)
                );
        }
    }
}
