using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>What the user must do later, according to the indexes.</summary>
/// <param name="FirstExpiry">When the first certificate expires, in UTC. Null without certificates.</param>
public sealed record SecretsStatus(DateTime? FirstExpiry, IReadOnlyList<UnfinishedRotation> Rotations)
{
    /// <summary>The path of the certificate that expires first. Null without certificates.</summary>
    public string? FirstToExpire { get; init; }

    /// <summary>The names of the secrets that stay only because of <see cref="SecretsRequest.KeepsUnused"/>.</summary>
    public IReadOnlyList<string> Unused { get; init; } = [];

    /// <summary>Whether the rotations are those of <c>--rotate all</c>, and so have one next step.</summary>
    public bool RotatesAll { get; init; }

    internal static SecretsStatus FromClusters(List<StoredCluster> clusters)
    {
        var rotations =
            from cluster in clusters
            from secret in cluster.ListRotatable()
            where cluster.IsRotating(secret.Reference)
            let hasNextCa = secret.Reference == SecretReference.Ca && cluster.HasNextCa
            let nextStep = hasNextCa ? RotationStep.Activate : RotationStep.DropPrevious
            select new UnfinishedRotation(cluster.Required, secret.Reference, secret.Name, nextStep);
        var expiries =
            from cluster in clusters
            from secret in cluster.Store.Entries.ExceptBy(cluster.ListUnused(), entry => entry.Key)
            where secret.Value.Expires is not null
            orderby secret.Value.Expires
            select (secret.Value.Expires, Path: cluster.Store.Describe(secret.Key));
        var first = expiries.FirstOrDefault();
        return new SecretsStatus(first.Expires, [.. rotations])
        {
            FirstToExpire = first.Path,
            Unused = [.. clusters.SelectMany(c => c.ListUnused().Select(secret => c.Required.PathOf(secret.Name)))],
            RotatesAll = clusters.Exists(cluster => new FullRotation(cluster).HasStarted),
        };
    }
}

/// <summary>A rotated secret that still has its previous value.</summary>
/// <param name="Name">Its short name in the cluster, such as <c>ca</c>.</param>
public sealed record UnfinishedRotation(
    ClusterSecrets Cluster,
    SecretReference Reference,
    string Name,
    RotationStep NextStep
);
