namespace ConsulGen.Secrets;

/// <summary>The result of <see cref="SecretsUpdater.Update"/>. Paths start at the directory of secrets.</summary>
public sealed record SecretsUpdate
{
    /// <summary>If there are any, the update has nothing else but <see cref="Warnings"/>.</summary>
    public IReadOnlyList<SecretsProblem> Problems { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// The new text of each changed file by its path, already encrypted if there is a vault. Null deletes the file.
    /// The caller must save all of them or none.
    /// </summary>
    public IReadOnlyDictionary<string, string?> Files { get; init; } = new Dictionary<string, string?>();

    /// <summary>What the files change, for the user.</summary>
    public IReadOnlyList<SecretChange> Changes { get; init; } = [];

    /// <summary>Whether a change affects the hosts or the cluster.</summary>
    public bool NeedsDeployment { get; init; }

    /// <summary>Whether a cluster gets its first CA, gossip key or management token.</summary>
    public bool HasFirstSecrets { get; init; }

    /// <summary>The files that have unencrypted secrets after the update.</summary>
    public IReadOnlyList<string> PlainFiles { get; init; } = [];

    /// <summary>For a step of <c>--rotate all</c>: what the user must replace by hand. Otherwise empty.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>The state after the update.</summary>
    public SecretsStatus Status { get; init; } = new(FirstExpiry: null, Rotations: []);
}

/// <summary>One change of an update, without any value.</summary>
/// <param name="Cluster">The directory of a separate cluster. Otherwise, it is empty.</param>
/// <param name="Kind">A noun in the singular, such as "certificate", or the name of a file.</param>
/// <param name="Name">Which one of that kind. Empty if there is only one.</param>
public sealed record SecretChange(string Cluster, SecretAction Action, string Kind, string Name, string? Reason);

/// <summary>What an update does with a secret.</summary>
public enum SecretAction
{
    Created,

    /// <summary>The value comes from the user or from a running cluster.</summary>
    TakenOver,

    /// <summary>A certificate would have expired soon. It keeps its key.</summary>
    Renewed,

    /// <summary>A certificate was unusable.</summary>
    Replaced,

    /// <summary>The user has asked for a new value.</summary>
    Rotated,

    /// <summary>The new CA issues the certificates.</summary>
    Activated,

    /// <summary>The new CA is removed before it has issued anything.</summary>
    Cancelled,

    /// <summary>The value from before a rotation is forgotten.</summary>
    Dropped,

    Deleted,

    /// <summary>The index had a merge conflict.</summary>
    Merged,

    Encrypted,
}
