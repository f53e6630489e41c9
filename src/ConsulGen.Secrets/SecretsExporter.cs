using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Adds the secrets to the hosts' files, for <c>consulgen export</c>.</summary>
/// <param name="findEarlier">
/// Gets a path and the SHA-256 of a value. Returns the file of an earlier export if it has that value, or else null.
/// </param>
public sealed class SecretsExporter(
    Topology topology,
    HostExport export,
    StoredSecrets stored,
    Func<string, string?, Content?> findEarlier,
    IProgressReporter? progress = null
)
{
    /// <summary>Checks the index and the certificates of all hosts, and returns the files of these hosts.</summary>
    /// <param name="isNewCluster">Whether servers get the management token.</param>
    public SecretsExport Export(IEnumerable<Host> hosts, bool isNewCluster, DateTimeOffset now)
    {
        var collector = new ProblemCollector();
        var clusters = collector.Run(() => stored.OpenClusters(topology)) ?? [];
        collector.RunForEach(clusters, cluster =>
        {
            var checker = new ClusterChecker(cluster, collector, progress);
            checker.CheckIndex();
            checker.CheckCertificates(now.UtcDateTime, deadline: now.UtcDateTime, trustsIndex: true);
        });
        if (collector.HasProblems)
            return new SecretsExport([], collector.Problems);

        var files = new List<BundleFile>();
        collector.RunForEach(hosts.GroupBy(topology.RequiredSecrets.ClusterOf), members =>
        {
            var store = clusters.Find(cluster => cluster.Required == members.Key)?.Store;
            files.AddRange(ListFiles([.. members], store, isNewCluster));
        });
        return new SecretsExport(collector.HasProblems ? [] : files, collector.Problems)
        {
            Status = SecretsStatus.FromClusters(clusters),
        };
    }

    /// <param name="store">Null if the cluster of these hosts needs no secrets.</param>
    private List<BundleFile> ListFiles(List<Host> hosts, SecretStore? store, bool isNewCluster)
    {
        var secrets = hosts.ConvertAll(host => export.ListSecrets(host, one => FindSecret(store!, one), isNewCluster));
        var values = ReadSecrets(
            hosts.Zip(secrets).SelectMany(pair => pair.Second, (pair, one) => (PathOf(pair.First, one.Key), one.Value)),
            store
        );
        var files = new List<BundleFile>[hosts.Count];
        ParallelWork.For(hosts.Count, i =>
        {
            var own = secrets[i].Keys.ToDictionary(path => path, path => values[PathOf(hosts[i], path)]);
            files[i] = export.ListFiles(hosts[i], store?.Index?.Id, secrets[i], own);
        });
        return [.. files.SelectMany(ofHost => ofHost)];

        string PathOf(Host host, string path) => $"{export.DirectoryOf(host)}/{path}";
    }

    /// <summary>
    /// Returns each value with a line feed, by its path. Decrypting takes most of an export's time, so a secret whose
    /// encrypted file hasn't changed comes from the earlier export, if that has the value of the index.
    /// </summary>
    private Dictionary<string, Content> ReadSecrets(IEnumerable<(string, ExportedSecret)> secrets, SecretStore? store)
    {
        var values = new Dictionary<string, Content>();
        var missing = new Dictionary<string, SecretReference>();
        foreach (var (path, secret) in secrets)
        {
            if (secret.Literal is { } literal)
                values[path] = new Content(literal + "\n");
            else if (store!.IsUnchanged(secret.Reference) && findEarlier(path, secret.Sha256) is { } content)
                values[path] = content;
            else
                missing[path] = secret.Reference;
        }

        store?.DecryptAhead(missing.Values);
        foreach (var (path, reference) in missing)
            values[path] = new Content(store!.GetChecked(reference) + "\n");
        return values;
    }

    private static ExportedSecret FindSecret(SecretStore store, SecretReference reference)
    {
        var entry = store.Entries.GetValueOrDefault(reference) ?? throw store.Damaged(reference, "is missing");
        return new ExportedSecret(reference, entry.Sha256, entry.Lineage)
        {
            NotBefore = entry.NotBefore,
            Expires = entry.Expires,
        };
    }
}

/// <summary>The result of <see cref="SecretsExporter.Export"/>.</summary>
/// <param name="Files">They contain plain secrets. Empty if there are problems.</param>
public sealed record SecretsExport(IReadOnlyList<BundleFile> Files, IReadOnlyList<SecretsProblem> Problems)
{
    public SecretsStatus Status { get; init; } = new(FirstExpiry: null, Rotations: []);
}
