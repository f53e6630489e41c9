using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Reads a secret for the user.</summary>
public static class SecretsReader
{
    /// <summary>Returns the value of one secret, or the document of a pool. It is null if there are problems.</summary>
    /// <param name="name">Such as <c>gossip.key</c>, <c>dc1.web1.agent</c> or <c>pools/dc1/workers</c>.</param>
    /// <param name="secretsCommand">The command that creates missing secrets, for messages.</param>
    public static (string? Value, IReadOnlyList<SecretsProblem> Problems) Read(
        Topology topology,
        StoredSecrets stored,
        string name,
        string secretsCommand
    )
    {
        var collector = new ProblemCollector();
        var value = collector.Run(() => ReadValue(topology, stored, name, secretsCommand));
        return (value, collector.Problems);
    }

    private static string ReadValue(Topology topology, StoredSecrets stored, string name, string secretsCommand)
    {
        var clusters = stored.OpenClusters(topology);
        foreach (var cluster in clusters)
            cluster.Store.CheckMerged();
        if (topology.Pools.FirstOrDefault(p => p.BundlePath == name) is { } pool)
            return ReadPool(topology, stored, pool, secretsCommand);

        var secrets =
            from cluster in clusters
            from reference in cluster.Store.Entries.Keys
            select (
                cluster.Store,
                Reference: reference,
                FullName: cluster.Required.PathOf(reference.Text),
                ShortName: cluster.Required.PathOf(reference.Name)
            );
        var found = secrets.Where(s => s.FullName == name || s.ShortName == name || s.Reference.Name == name).ToList();
        if (found is [var secret])
            return secret.Store.GetChecked(secret.Reference);
        var known = secrets.Select(s => s.ShortName).Concat(topology.Pools.Select(p => p.BundlePath));
        var message = found.Count > 1
            ? $"Several secrets have the name \"{name}\": {HostNames.Short(found.Select(s => s.FullName))}"
            : $"{stored.Directory.Describe()} has no secret \"{name}\". {Suggestion.DescribeChoices(name, [.. known])}";
        throw new SecretsException(message, isUsageError: true);
    }

    private static string ReadPool(Topology topology, StoredSecrets stored, Agent pool, string secretsCommand)
    {
        var store = stored.OpenCluster(topology, topology.RequiredSecrets.ClusterOf(pool));
        store.CheckPrevious();
        var oldGossipKey = store.GetPrevious(SecretReference.GossipKey);
        return new PoolSecrets(pool, topology).WriteDocument(store.GetChecked, GetHash, oldGossipKey);

        string GetHash(SecretReference reference) =>
            store.Entries.GetValueOrDefault(reference)?.Hash
            ?? throw new SecretsException($"{store.Describe(reference)} is missing. Run `{secretsCommand}`.");
    }
}
