using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>What the update of one cluster works with. Only its store changes, and only in memory.</summary>
/// <param name="Now">In UTC.</param>
internal sealed record UpdateContext(StoredCluster Cluster, SecretsRequest Request, DateTime Now)
{
    public ClusterSecrets Required => Cluster.Required;

    public SecretStore Store => Cluster.Store;

    /// <summary>The cluster's secrets in the directory of <c>--from</c>. Null without that option.</summary>
    public required SecretStore? Source { get; init; }

    /// <summary>The values in agents' files below <c>--from</c>. Null if that directory has an index instead.</summary>
    public required ILookup<SecretReference, string>? AgentValues { get; init; }

    /// <summary>The secrets that the user has named for the request's step.</summary>
    public required IReadOnlySet<SecretReference> Selected { get; init; }

    /// <summary>The directory of all clusters, for messages.</summary>
    public required string RootDirectory { get; init; }

    /// <summary>Whether the inventory says that the cluster ran before ConsulGen.</summary>
    public required bool IsImported { get; init; }

    /// <summary>Certificates that expire by this time are renewed.</summary>
    public DateTime RenewalDeadline => Now + Request.RenewBefore;

    /// <summary>No rotation replaces unused secrets, so one of everything or of all tokens deletes them.</summary>
    public bool KeepsUnused =>
        Request.KeepsUnused
        && !Request.Names.Any(name => name is SecretsRequest.Unused or SecretsRequest.All or SecretFiles.Tokens);

    /// <summary>
    /// Whether a missing secret that all hosts share may be created: for a new cluster, or if the index shows that the
    /// cluster never had it.
    /// </summary>
    public bool MayCreateSharedSecrets => Store.Index is null ? Request.NewCluster : Source is null;

    /// <summary>The step of a rotation that the user wants for this secret. Null if there is none.</summary>
    public RotationStep? FindStep(SecretReference reference) => Selected.Contains(reference) ? Request.Step : null;

    public bool ShouldRotate(SecretReference reference) => FindStep(reference) == RotationStep.Rotate;

    /// <summary>Such as <c>--rotate dc2/ca</c>, for messages.</summary>
    public string FormatRotateOption(string name) => Shell.Line("--rotate", Required.PathOf(name));

    public SecretsException CreateMismatchError(SecretReference reference, string rotateName) =>
        new(
            $"{Store.Describe(reference)} is not the one in {SecretFiles.Index}. Restore it. To replace it on "
                + $"purpose, add {FormatRotateOption(rotateName)}."
        );

    /// <param name="rotateName">Null if the cluster can't work without the value.</param>
    public SecretsException CreateLostError(SecretReference reference, string? rotateName) =>
        new(
            Store.Damaged(reference, "is missing").Message
                + (rotateName is null ? "" : $" To replace it, add {FormatRotateOption(rotateName)}.")
        );
}
