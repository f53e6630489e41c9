using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Finds out whether the stored secrets need an update. It needs only the public files.</summary>
public static class SecretsChecker
{
    /// <summary>
    /// Finds secrets that are missing or damaged, and certificates that expire within <paramref name="renewBefore"/>.
    /// Without a vault, it checks only that encrypted files are complete.
    /// </summary>
    public static (SecretsStatus Status, IReadOnlyList<SecretsProblem> Problems) Check(
        Topology topology,
        StoredSecrets stored,
        DateTimeOffset now,
        TimeSpan renewBefore,
        IProgressReporter? progress = null
    )
    {
        var collector = new ProblemCollector();
        var clusters = collector.Run(() => stored.OpenClusters(topology)) ?? [];
        collector.RunForEach(clusters, cluster =>
        {
            var checker = new ClusterChecker(cluster, collector, progress);
            checker.CheckIndex();
            checker.CheckSecretFiles();
            checker.CheckCertificates(now.UtcDateTime, now.UtcDateTime + renewBefore, trustsIndex: false);
        });
        return (SecretsStatus.FromClusters(clusters), collector.Problems);
    }

    /// <summary>
    /// Finds what an update would change because of the inventory. It needs no password and no clock, so an expired
    /// certificate is no problem here.
    /// </summary>
    /// <param name="allowsUnused">See <see cref="SecretsRequest.KeepsUnused"/>.</param>
    public static IReadOnlyList<SecretsProblem> CheckAgainstInventory(
        Topology topology,
        IReadOnlyDirectory directory,
        bool allowsUnused = false
    )
    {
        var collector = new ProblemCollector();
        var clusters = collector.Run(() => new StoredSecrets(directory).OpenClusters(topology)) ?? [];
        collector.RunForEach(clusters, cluster =>
        {
            var checker = new ClusterChecker(cluster, collector);
            checker.CheckIndex();
            checker.CheckAgainstInventory(allowsUnused);
        });
        return collector.Problems;
    }
}
