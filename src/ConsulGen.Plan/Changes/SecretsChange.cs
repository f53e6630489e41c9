using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using ConsulGen.Secrets;

namespace ConsulGen.Plan;

/// <summary>The public index of one cluster's secrets, before and after a change.</summary>
/// <param name="Cluster">What the new inventory requires.</param>
/// <param name="Path">That of the new <c>index.json</c>, for messages.</param>
/// <param name="Old">Null if the old commit has none, or if it can't be read.</param>
/// <param name="New">Null if it is missing, or can't be read.</param>
public sealed record SecretsChange(ClusterSecrets Cluster, string Path, SecretIndex? Old, SecretIndex? New)
{
    /// <summary>Whether the old commit has an index that can't be read.</summary>
    public bool IsOldUnreadable { get; init; }

    /// <summary>The files that the change deletes or leaves out, although the new index lists them.</summary>
    public ImmutableArray<string> LostFiles { get; init; } = [];

    /// <summary>Whether the content differs, for each listed file that exists before and after the change.</summary>
    public IReadOnlyDictionary<string, bool> IsFileChanged { get; init; } = new Dictionary<string, bool>();

    /// <summary>
    /// The <see cref="Added"/> secrets whose values an earlier commit has removed. Null if the clone lacks the commits
    /// that would show that.
    /// </summary>
    public IReadOnlyList<SecretReference>? Returning { get; init; } = [];

    /// <summary>The <c>consulgen secrets</c> command for this inventory, for messages.</summary>
    public string SecretsCommand { get; init; } = "consulgen secrets";

    /// <summary>The secrets that only the new index has, except those that no deployment records.</summary>
    public IEnumerable<SecretReference> Added =>
        from reference in New?.Secrets.Keys ?? []
        where FindEntry(Old, reference) is null
        where reference != SecretReference.NextCaKey && reference.GroupOrFile != SecretFiles.Retired
        select reference;

    internal SourceSpan Span => new(new SourceText(Path, ""), 1, 1, 1);

    internal IEnumerable<string> Datacenters => Cluster.Datacenters.Select(datacenter => datacenter.Name);

    /// <summary>The secrets with another value, or another previous value. Empty unless both indexes exist.</summary>
    internal List<EntryChange> Entries => field ??= [.. CompareEntries()];

    /// <summary>The secrets whose file changes although the index doesn't say so, or the other way around.</summary>
    internal List<EntryChange> ListFileMismatches() => [.. (New?.Secrets.Keys ?? []).Select(Find).Where(HasOtherFile)];

    internal EntryChange Find(SecretReference reference) =>
        new(reference, FindEntry(Old, reference), FindEntry(New, reference));

    /// <summary>
    /// Names a few of the secrets. Names are truncated, because the index can come from an untrusted commit.
    /// </summary>
    internal string Describe(IEnumerable<SecretReference> references) =>
        HostNames.Short(references.Select(NameOf), 3);

    internal string NameOf(SecretReference reference) => Cluster.PathOf(reference.Name).Truncate(100);

    private static IndexEntry? FindEntry(SecretIndex? index, SecretReference reference) =>
        index is not null && index.Secrets.TryGetValue(reference, out var entry) ? entry : null;

    /// <summary>Whether the secret's file and its entry in the index don't change together.</summary>
    private bool HasOtherFile(EntryChange entry)
    {
        if (entry is not { Old: { } old, New: { } next })
            return false;
        if (next.PreviousFile is { } previous && IsFileChanged.GetValueOrDefault(previous))
            return true;
        if (!IsFileChanged.TryGetValue(next.File ?? entry.Reference.GroupOrFile, out var isChanged))
            return false;
        // The index has a hash of each encrypted token and key of a host, which a new Vault password changes.
        var isEncryptedAgain = old.Encrypted != next.Encrypted;
        return entry.ReplacesValue ? !isChanged : isChanged && !isEncryptedAgain;
    }

    private IEnumerable<EntryChange> CompareEntries()
    {
        if (Old is null || New is null)
            return [];
        return Old
            .Secrets.Keys.Union(New.Secrets.Keys)
            .Where(reference => reference.GroupOrFile != SecretFiles.Retired)
            .Select(Find)
            .Where(entry => entry.Old?.Hash != entry.New?.Hash || entry.Old?.Previous != entry.New?.Previous)
            .OrderBy(entry => entry.Reference, SecretReference.Order);
    }
}

/// <summary>What two indexes say about one secret. Null if one lacks it.</summary>
internal sealed record EntryChange(SecretReference Reference, IndexEntry? Old, IndexEntry? New)
{
    public bool ReplacesValue => Old is not null && New is not null && Old.Hash != New.Hash;

    /// <summary>Whether the new value comes from a renewal or a rotation of the old one.</summary>
    public bool GoesForward => ReplacesValue && New!.IsNewerThan(Old!);

    public bool GoesBack => ReplacesValue && Old!.IsNewerThan(New!);

    /// <summary>Whether a value comes back that <c>--drop-previous</c> has removed.</summary>
    public bool RevertsDrop => Old is { Previous: null } && New is { Previous: not null } && !ReplacesValue;

    public bool IsCertificate => Reference.IsIssued && !Reference.IsPrivateKey;

    public DifferenceKind Kind =>
        (Old, New) switch
        {
            (null, _) => DifferenceKind.Added,
            (_, null) => DifferenceKind.Removed,
            _ => DifferenceKind.Changed,
        };

    public string Describe()
    {
        if (New is null)
            return "deleted";
        if (Old is null)
            return "new";
        if (Reference == SecretReference.Ca && New.Previous is not null)
            return "hosts trust the old and the new CA";
        if (Reference == SecretReference.Ca && Old.Previous is not null)
            return New.Hash == Old.Previous ? "hosts trust only the old CA again" : "hosts trust only one CA";
        if (!ReplacesValue)
            return New.Previous is null ? "the previous value is dropped" : "the previous value comes back";
        if (New.Previous == Old.Hash)
            return "rotated, and the previous value is kept";
        return New.Expires > Old.Expires ? "renewed" : "replaced";
    }
}
