using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Finds the secrets that the user names with <c>--rotate</c> or <c>--drop-previous</c>.</summary>
internal static class SecretSelector
{
    /// <param name="names">Each is a short name, a reference, a group for all its secrets, or <c>all</c>.</param>
    /// <param name="listAll">Returns the secrets of a cluster that <c>all</c> stands for.</param>
    /// <exception cref="SecretsException">A name is unknown or ambiguous.</exception>
    public static ILookup<StoredCluster, SecretReference> Select(
        List<StoredCluster> clusters,
        ImmutableArray<string> names,
        Func<StoredCluster, IEnumerable<SecretReference>> listAll
    )
    {
        var found = names.Except([SecretsRequest.All]).SelectMany(name => Find(clusters, name)).ToList();
        if (names.Contains(SecretsRequest.All))
            found.AddRange(clusters.SelectMany(listAll, (cluster, reference) => (cluster, reference)));
        return found.ToLookup(secret => secret.Cluster, secret => secret.Reference);
    }

    private static List<(StoredCluster Cluster, SecretReference Reference)> Find(
        List<StoredCluster> clusters,
        string name
    )
    {
        var found = (
            from cluster in clusters
            from secret in cluster.ListRotatable()
            where ListNames(secret.Reference, secret.Name).Any(n => n == name || cluster.Required.PathOf(n) == name)
            select (Cluster: cluster, secret.Reference)
        ).ToList();
        if (found.Count == 0)
        {
            var known = clusters.SelectMany(c => c.ListRotatable().Select(secret => c.Required.PathOf(secret.Name)));
            var help = Suggestion.DescribeChoices(name, [.. known]);
            throw new SecretsException($"There is no secret \"{name}\". {help}", isUsageError: true);
        }

        if (found.DistinctBy(secret => (secret.Cluster, secret.Reference.GroupOrFile)).Count() == 1)
            return found;
        var names = HostNames.Short(found.Select(secret => secret.Cluster.Required.PathOf(secret.Reference.Text)));
        throw new SecretsException(
            $"Several secrets have the name \"{name}\". Choose one: {names}",
            isUsageError: true
        );
    }

    /// <summary><c>app-vault</c> stands for that app's tokens on all hosts.</summary>
    private static List<string> ListNames(SecretReference reference, string name)
    {
        List<string> names = [name, reference.Text, reference.GroupOrFile];
        var parts = name.Split('.');
        if (parts.Length >= 3 && parts[^1].StartsWith("app-", StringComparison.Ordinal))
            names.Add(parts[^1]);
        return names;
    }
}
