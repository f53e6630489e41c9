using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>A secret that the user has named for a step of a rotation.</summary>
internal sealed record SelectedSecret(StoredCluster Cluster, SecretReference Reference)
{
    public bool IsCa => Reference == SecretReference.Ca;

    public bool IsRotating => Cluster.IsRotating(Reference);
}

/// <summary>Finds the secrets that the user names for a step of a rotation.</summary>
internal static class SecretSelector
{
    /// <summary>Each name is a short name, a reference, a group for all its secrets, or <c>all</c>.</summary>
    /// <exception cref="SecretsException">A name is unknown or ambiguous, or the step is out of order.</exception>
    public static List<SelectedSecret> Select(List<StoredCluster> clusters, SecretsRequest request)
    {
        if (request.Step is not { } step)
            return [];
        var selected = new List<SelectedSecret>();
        foreach (var name in request.Names)
        {
            if (step == RotationStep.DropPrevious && name == SecretsRequest.Unused)
                continue;
            var isAll = name == SecretsRequest.All;
            var named = isAll ? ListAll(clusters) : Find(clusters, name);
            new RotationOrder(name, named, request.SecretsCommand).Check(step);
            selected.AddRange(isAll && step == RotationStep.Rotate ? ListFirstStepOfAll(clusters) : named);
        }

        return selected;
    }

    private static List<SelectedSecret> ListAll(List<StoredCluster> clusters) =>
        [
            .. from cluster in clusters
            from secret in cluster.ListRotatable()
            select new SelectedSecret(cluster, secret.Reference),
        ];

    private static IEnumerable<SelectedSecret> ListFirstStepOfAll(List<StoredCluster> clusters) =>
        from cluster in clusters
        from reference in new FullRotation(cluster).ListToRotate()
        select new SelectedSecret(cluster, reference);

    private static List<SelectedSecret> Find(List<StoredCluster> clusters, string name)
    {
        var found = (
            from cluster in clusters
            from secret in cluster.ListRotatable()
            where ListNames(secret.Reference, secret.Name).Any(n => n == name || cluster.Required.PathOf(n) == name)
            select new SelectedSecret(cluster, secret.Reference)
        ).ToList();
        if (found.Count == 0)
        {
            var known = clusters.SelectMany(c => c.ListRotatable().Select(secret => c.Required.PathOf(secret.Name)));
            var help = Suggestion.DescribeChoices(name, [.. known]);
            throw new SecretsException($"There is no secret \"{name}\". {help}", isUsageError: true);
        }

        // Several matches are unambiguous if they are all in one group of one cluster.
        if (found.DistinctBy(secret => (secret.Cluster, secret.Reference.GroupOrFile)).Count() == 1)
            return found;
        var names = HostNames.Short(found.Select(secret => secret.Cluster.Required.PathOf(secret.Reference.Text)));
        throw new SecretsException(
            $"Several secrets have the name \"{name}\". Choose one: {names}",
            isUsageError: true
        );
    }

    /// <summary>
    /// Lists the names that select a secret. An app's name, such as <c>app-vault</c>, selects that app's tokens on all
    /// hosts.
    /// </summary>
    private static List<string> ListNames(SecretReference reference, string name)
    {
        List<string> names = [name, reference.Text, reference.GroupOrFile];
        var parts = name.Split('.');
        if (parts.Length >= 3 && parts[^1].StartsWith("app-", StringComparison.Ordinal))
            names.Add(parts[^1]);
        return names;
    }
}
